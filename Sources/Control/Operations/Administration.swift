import TorcAdmin
import TorcInterface
import TorcModel
import TorcWire

/// Runs the commands of operators.
package final class Administration {
    private unowned let local: any AdministeredNode
    private let settings: ReplicatedSettings
    private let editor: SettingsEditor
    private let history: HistoryKeeper
    private let surveys: Surveys
    private let repair: RepairOperation

    package init(
        _ local: any AdministeredNode, settings: ReplicatedSettings, editor: SettingsEditor, history: HistoryKeeper,
        surveys: Surveys, repair: RepairOperation
    ) {
        (self.local, self.settings, self.editor) = (local, settings, editor)
        (self.history, self.surveys, self.repair) = (history, surveys, repair)
    }

    package func perform(_ operation: AdminOperation, _ answer: @escaping (AdministrationAnswer) -> Void) {
        switch operation {
        // Until it is in a ring, this node has only its flags to go by.
        case .settings: answer(local.isInRing ? settings.report : .refused("this node is in no ring yet"))
        case .change(let change): editor.change(change, answer)
        case .history: history.list(answer)
        case .query(let number): history.query(after: number, answer)
        case .leave(let node, let isCancelled): order(isCancelled ? .stay : .leave, of: node.text, answer)
        case .forget(let id, let evenIfAlive): answer(forget(named: id, evenIfAlive: evenIfAlive))
        case .repair(let mode): beginRepair(mode, answer)
        default: answer(.refused("this node has no handler for \(operation.command)"))
        }
    }

    private func beginRepair(_ mode: RepairWord, _ completion: @escaping (AdministrationAnswer) -> Void) {
        if let reason = local.nonMemberReason { completion(.refused(reason)) } else { repair.begin(mode, completion) }
    }

    /// Forwards an order to the node that has to carry it out.
    private func order(_ order: PeerQuestion, of name: String, _ completion: @escaping (AdministrationAnswer) -> Void) {
        guard let node = NodeID(name), let record = local.ring.record(of: node) else {
            return completion(.refused("there is no node \(name) in this ring"))
        }
        guard record.status != .gone else {
            let message = "\(name) is out of the ring for ever already"
            return completion(order == .leave ? .done(message) : .refused(message))
        }
        guard surveys.canAsk(node) else {
            return completion(.refused("\(local.silenceReason(of: node)); nothing was done. SIGINT has it leave, too"))
        }
        surveys.ask([(node, order)]) { [unowned self] answers in
            switch answers[node] {
            case .done(let text): completion(.done(text))
            case .refused(let reason): completion(.refused(reason))
            default: completion(.unknown("\(local.silenceReason(of: node)); STATUS shows whether it leaves"))
            }
        }
    }

    private func forget(named name: String, evenIfAlive: Bool) -> AdministrationAnswer {
        if let reason = local.nonMemberReason { return .refused(reason) }
        guard let id = NodeID(name), let record = local.ring.record(of: id) else {
            return .refused("there is no node \(name) in this ring")
        }
        guard id != local.me else { return .refused("a node does not forget itself; have it leave (LEAVE \(name))") }
        if record.status == .gone { return .done("\(name) is out of the ring for ever already") }
        let liveness = local.liveness(of: id) ?? .dead
        guard liveness == .dead || evenIfAlive else {
            return .refused(
                "\(name) is \(liveness.name); have it leave (LEAVE \(name)), or end it and wait until it is dead. "
                    + "FORGET \(name) -even-if-alive ends it and gives up its disk")
        }
        local.forget(id)
        guard local.ring.record(of: id)?.status == .gone else { return .refused("\(name) cannot be forgotten") }
        local.note(.warning("node \(name) is out of the ring for ever: an operator had it forgotten"))
        let lost = local.slotsWithoutMajority
        let message = "\(name) is out of the ring for ever, with the disk that it has"
        return .done(lost == 0 ? message : "\(message); \(lost) slots known here have lost their majority: see REPAIR")
    }
}

/// What FORGET and REPAIR need from the node.
package protocol AdministeredNode: LocalNode {
    /// Why this node may decide nothing about other nodes; nil if it is a member.
    var nonMemberReason: String? { get }
    var slotsWithoutMajority: Int { get }

    func forget(_ node: NodeID)
}
