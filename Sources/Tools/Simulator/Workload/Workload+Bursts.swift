import TorcBase
import TorcHistory
import TorcModel

/// Requests that do not wait for one another.
extension Workload {
    func begin(_ plan: ClientOperation, burst count: Int, of client: Int, at node: SimulatedNode) {
        let ledger = index(of: plan)
        let period: Int = sharesEntries(burst: burstCount + 1) ? 4 : 2
        let parts = (0..<count).map { place in
            ClientOperation(
                kind: place % period == period - 1 ? .get : .append, keyKind: plan.keyKind, key: plan.key,
                consistency: .quorum, pause: .zero, node: plan.node, retries: 0, patience: nil)
        }
        burstCount += 1
        let number = burstCount
        let tokens = parts.enumerated().map { enroll($1, of: client, at: node, burst: (number, $0)) }
        bursts[number] = Burst(client: client, ledger: ledger, tokens: tokens, pieces: tokens.map(bytesAppended))
        submitAdmitted(ofBurst: number)
    }

    private func submitAdmitted(ofBurst number: Int) {
        guard let ledger = bursts[number]?.ledger else { return }
        for token in bursts[number]?.takeAdmitted(in: ledgers[ledger].slot) ?? [] { submit(token, isRetry: false) }
    }

    /// Such a burst comes as a Redis pipeline does, and has several appends in a row.
    func sharesEntries(burst number: Int) -> Bool { number % 3 != 0 }

    /// One of a burst has its answer, or will have none.
    func ended(_ burst: (number: Int, place: Int), _ result: KeyResult?) {
        let length: Int? =
            switch result {
            case .length(let length): length
            case .value(let value): value?.count ?? 0
            default: nil
            }
        bursts[burst.number]?.end(burst.place, length: length)
        guard let whole = bursts[burst.number], whole.missing == 0 else {
            return world.schedule(after: .zero) { [unowned self] in submitAdmitted(ofBurst: burst.number) }
        }
        bursts[burst.number] = nil
        check(whole)
        next(whole.client)
    }

    private func check(_ burst: Burst) {
        let ledger = ledgers[burst.ledger]
        guard let model = world.checks.judge(of: ledger.slot) else { return }
        if let problem = burst.problem() {
            world.fail(.pipeline, "slot \(model.slot), client \(burst.client): \(problem)")
        }
    }
}
