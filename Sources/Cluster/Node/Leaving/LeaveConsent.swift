import TorcModel
import TorcWire
import TorcControl

/// LEAVE: makes sure that some node stays to take the slots, even if several are told to leave at once.
///
/// Invariant: a node leaves only after another has promised to stay. If two ask at the same time, the lower id goes first; the other
/// promises to stay, discards its answers and asks again. So the last node never leaves.
final class LeaveConsent {
    private enum State {
        case idle, asking
        /// This node has promised to stay while it was asking.
        case overtaken
    }

    private var state: State = .idle
    private unowned let local: any DepartingNode
    private let departure: Departure
    private let surveys: Surveys
    private let isReader: Bool

    init(_ local: any DepartingNode, departure: Departure, surveys: Surveys, isReader: Bool) {
        (self.local, self.departure, self.surveys, self.isReader) = (local, departure, surveys, isReader)
    }

    func leave(_ completion: @escaping (PeerAnswer) -> Void) {
        switch local.phase {
        case .leaving, .left: return completion(.done("\(local.me) leaves already"))
        case .joining, .returning, .stopping, .over:
            return completion(.refused("\(local.me) is about to start or to stop: nothing was done"))
        case .catchingUp, .ready: break
        }
        guard !isReader else {
            departure.beginLeaving()
            return completion(.done("\(local.me) is a reader, and leaves at once"))
        }
        guard state == .idle else { return completion(.refused("\(local.me) was told so just now: ask again")) }
        let others: [NodeID] = departure.successors
        state = .asking
        surveys.ask(others.filter(surveys.canAsk).map { ($0, .mayLeave(local.me)) }) { [unowned self] answers in
            guard exchange(&state, with: .idle) == .asking, local.phase.isActive else { return leave(completion) }
            completion(leave(countingOn: others, answers))
        }
    }

    private func leave(countingOn others: [NodeID], _ answers: [NodeID: PeerAnswer]) -> PeerAnswer {
        let objections: [String] = others.compactMap { node in
            switch answers[node] {
            case .done: nil
            case .refused(let reason): reason
            default: local.silenceReason(of: node)
            }
        }
        guard objections.count < others.count else {
            let reasons: String = objections.isEmpty ? "" : " (\(objections.joined(separator: "; ")))"
            return .refused("no other node is there that could take its slots\(reasons): nothing was done")
        }
        local.note(.info("an operator has this node leave the ring"))
        departure.beginLeaving(isOrdered: true)
        // No other node may count on this one any more.
        local.announceOwnRecord()
        return .done("\(local.me) hands its slots over and ends then")
    }

    /// The answer to a node that wants to leave.
    func mayLeave(_ node: NodeID) -> PeerAnswer {
        switch local.phase {
        case .catchingUp, .ready:
            if state != .idle {
                guard node < local.me else { return .refused("\(local.me) is about to leave itself") }
                state = .overtaken
            }
            return .done("\(local.me) stays")
        case .leaving, .left: return .refused("\(local.me) leaves itself")
        case .joining, .returning, .stopping, .over: return .refused("\(local.me) is about to start or to stop")
        }
    }

    func cancel() -> PeerAnswer {
        guard local.phase == .leaving else { return .refused("\(local.me) is not about to leave: nothing was done") }
        local.note(.info("an operator has this node stay: it takes its share of the slots again"))
        departure.stay()
        return .done("\(local.me) stays, and takes its share of the slots again")
    }
}
