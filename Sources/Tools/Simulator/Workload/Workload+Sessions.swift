import TorcCluster
import TorcRequests

/// Reads at `one` that never go back behind what their client has seen and written.
extension Workload {
    func question(_ item: AwaitedAnswer) -> Operation {
        if let script = item.script { return .procedure(script.procedure) }
        if item.isCommandOnCopy { return commandOnCopy(for: item) }
        guard item.plan.kind == .getInSession else { return item.operation }
        let ledger = ledgers[item.ledger]
        return sessions[item.client].seen.question(item.operation, key: ledger.key, in: ledger.slot)
    }

    /// - Parameter place: of what was shown, in the order of the key.
    func checkSession(_ place: Int, _ item: AwaitedAnswer) {
        guard place >= sessions[item.client].place(of: item.ledger) else {
            return world.fail(.session, "client \(item.client) was shown something older than it had seen")
        }
        sessions[item.client].show(place, of: item.ledger)
    }

    func checkSessionMiss(_ model: SlotModel, _ item: AwaitedAnswer) {
        let seen = sessions[item.client].place(of: item.ledger)
        guard seen > 0 else { return }
        switch model.miss(of: ledgers[item.ledger].key, from: seen) {
        case .at(let place): sessions[item.client].show(place, of: item.ledger)
        case .expired: return
        case .never: world.fail(.session, "client \(item.client) was shown nothing, after it had seen something")
        }
    }
}
