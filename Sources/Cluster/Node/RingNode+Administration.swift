import TorcModel
import TorcWire

/// What operators ask for.
extension RingNode {
    /// One command in words, such as `FORGET server3`; `onAdministered` hears what it came to, once.
    package func administer(_ text: String, token: UInt64) {
        do { perform(try AdminOperation.read(text), token: token) } catch { onAdministered(token, .refused(error.reason)) }
    }

    package func perform(_ operation: AdminOperation, token: UInt64) {
        let answer: (AdministrationAnswer) -> Void = { [unowned self] in onAdministered(token, $0) }
        switch operation {
        // Until it knows the users, this node has only its flags to go by.
        case .settings: answer(knowsUsers ? tellSettings() : .refused("this node is in no ring yet"))
        case .change(let wish): change(wish, answer)
        case .history: tellHistory(answer)
        case .query(let number): tellPast(after: number, answer)
        case .leave(let node, let isCancelled): order(isCancelled ? .stay : .leave, of: node.text, answer)
        case .forget(let id, let evenIfAlive): answer(forget(named: id, evenIfAlive: evenIfAlive))
        case .repair(let word): inquire(token: token, word)
        default: answer(.refused("this node has no handler for \(operation.command)"))
        }
    }

    /// Has a node do something that it alone can do.
    private func order(_ order: PeerQuestion, of name: String, _ take: @escaping (AdministrationAnswer) -> Void) {
        guard let node = NodeID(name), let record = ring.record(of: node) else {
            return take(.refused("there is no node \(name) in this ring"))
        }
        guard record.status != .gone else {
            let words = "\(name) is out of the ring for ever already"
            return take(order == .leave ? .done(words) : .refused(words))
        }
        guard canBeAsked(node) else {
            return take(.refused("\(silenceReason(of: node)); nothing was done. SIGINT has it leave, too"))
        }
        ask([(node, order)]) { [unowned self] answers in
            switch answers[node] {
            case .done(let text): take(.done(text))
            case .refused(let reason): take(.refused(reason))
            default: take(.unknown("\(silenceReason(of: node)); STATUS shows whether it leaves"))
            }
        }
    }

    /// Why a node without membership decides nothing about other nodes.
    var reasonForNoSay: String {
        settings.isGateway
            ? "this is a gateway, which has no say in the ring: ask one of its nodes" : "this node is in no ring yet"
    }

    private func forget(named name: String, evenIfAlive: Bool) -> AdministrationAnswer {
        guard let membership else { return .refused(reasonForNoSay) }
        guard let id = NodeID(name), let record = ring.record(of: id) else {
            return .refused("there is no node \(name) in this ring")
        }
        guard id != me else { return .refused("a node does not forget itself; have it leave (LEAVE \(name))") }
        if record.status == .gone { return .done("\(name) is out of the ring for ever already") }
        let liveness = membership.liveness(of: id) ?? .dead
        guard liveness == .dead || evenIfAlive else {
            return .refused(
                "\(name) is \(liveness.name); have it leave (LEAVE \(name)), or end it and wait until it is dead. "
                    + "FORGET \(name) -even-if-alive ends it and gives up its disk")
        }
        forget(id)
        guard ring.record(of: id)?.status == .gone else { return .refused("\(name) cannot be forgotten") }
        host.note(.warning("node \(name) is out of the ring for ever: an operator had it forgotten"))
        let lost = replicator.slotsWithoutMajority
        let words = "\(name) is out of the ring for ever, with the disk that it has"
        return .done(lost == 0 ? words : "\(words); \(lost) slots known here have lost their majority: see REPAIR")
    }
}
