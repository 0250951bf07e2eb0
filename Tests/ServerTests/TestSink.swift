import TorcAdmin
import TorcCoordination
import TorcInterface
import TorcModel
import TorcRequests

@testable import TorcConnections
@testable import TorcServer

/// Keeps what clients ask until the test answers it.
final class TestSink: RequestTaker, NodeDesk {
    struct Submission {
        let operation: TorcRequests.Operation
        let key: [UInt8]
        let slot: Slot
        let consistency: Consistency
        let token: UInt64
        let request: ClientRequest?
    }

    private(set) var submissions = 0
    private(set) var statusRequests: [UInt64] = []
    var pending: [Submission] = []
    /// In place of `pending`: answers at once.
    var answerAtOnce: ((Submission) -> Outcome)?
    /// What is read at once: the value, or that there is none; nil: it is to be submitted.
    var valueAtOnce: ((_ key: [UInt8], Slot, Consistency) -> [UInt8]??)?
    var onTurnEnd: (() -> Void)?
    var pendingMax = Int.max
    var isNearlyFull: Bool { pending.count >= pendingMax }

    private unowned let clients: Clients
    let server = NodeID("there")!

    init(_ clients: Clients) { self.clients = clients }

    /// What was said to be asked for soon.
    private(set) var expected: [[UInt8]] = []

    func submit(_ bundle: CommandBundle, mayShare: Bool, token: UInt64) { due.append((token, .refused(.otherSlot))) }
    func giveBack(_ procedure: Procedure, in slot: Slot) {}
    func onConnectionOpened(token: UInt64) {}
    func abandonRequests(before ends: [UInt64]) {}

    func endWaiting(_ token: UInt64) {}
    func hasBlocked(_ token: UInt64) -> Bool { false }
    func isWaiting(_ token: UInt64) -> Bool { false }
    func prefetch(_ requests: UnsafeBufferPointer<RequestView>) { expected += requests.map { Array($0.key) } }

    /// The version under which it is written; nil: it is to be submitted.
    var writtenAtOnce: ((_ key: [UInt8], _ value: [UInt8], Slot) -> Version?)?

    /// What is read, and is to be confirmed: the value, or that there is none; nil: it is to be submitted.
    var valueTogether: ((_ key: [UInt8], Consistency) -> [UInt8]??)?
    /// GETs of which that is so, by their first tokens.
    var groups: [UInt64: [(token: UInt64, key: [UInt8])]] = [:]
    /// Answers to what was taken up in this turn.
    private var due: [(token: UInt64, outcome: Outcome)] = []

    func submitInPlace(
        _ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        var first: UInt64?
        for (index, request) in requests.enumerated() {
            let token = token + UInt64(index)
            var takesMore = answer(request) { hear(request, .answered($0)) }
            if takesMore == nil, case .get = request.kind, let value = valueTogether?(Array(request.key), request.consistency) {
                groups[first ?? token, default: []].append((token, Array(request.key)))
                first = first ?? token
                takesMore = show(value, key: Array(request.key)) { hear(request, .unconfirmed($0)) }
            }
            if takesMore == nil {
                let submission = Submission(
                    operation: request.operation, key: request.keyOfOperation, slot: request.slot,
                    consistency: request.consistency,
                    token: token, request: nil)
                submissions += 1
                if let answerAtOnce { due.append((token, answerAtOnce(submission))) } else { pending.append(submission) }
                takesMore = hear(request, .underWay)
            }
            guard takesMore == true else { return index + 1 }
        }
        return requests.count
    }

    func endTurn() {
        onTurnEnd?()
        let due = due
        self.due = []
        for item in due { clients.complete(item.token, with: item.outcome, servedBy: server) }
    }

    private func answer(_ request: RequestView, _ answer: (AnswerView) -> Bool) -> Bool? {
        let key = Array(request.key)
        switch request.kind {
        case .get:
            guard let value = valueAtOnce?(key, request.slot, request.consistency) else { return nil }
            return show(value, key: key, answer)
        case .set(let value):
            return writtenAtOnce?(key, Array(value), request.slot).map {
                answer(.written($0, Timestamp(milliseconds: 1)))
            }
        case .command, .other: return nil
        }
    }

    private func show(_ value: [UInt8]?, key: [UInt8], _ answer: (AnswerView) -> Bool) -> Bool {
        guard let value else { return answer(.value(nil)) }
        let entry = Entry(value: value, version: .zero, timestamp: Timestamp(milliseconds: 1), expiry: nil)
        var takesMore = true
        EntryRun(CollectionOfOne(KeyedEntry(key: key, entry: entry))).forEach { takesMore = answer(.value($0)) }
        return takesMore
    }

    func submit(
        _ operation: TorcRequests.Operation, key: [UInt8], slot: Slot?, consistency: Consistency, token: UInt64,
        request: ClientRequest?
    ) {
        submissions += 1
        let submission = Submission(
            operation: operation, key: key, slot: slot ?? Slot(key: key), consistency: consistency, token: token,
            request: request)
        if let answerAtOnce {
            clients.complete(token, with: answerAtOnce(submission), servedBy: server)
        } else {
            pending.append(submission)
        }
    }

    /// Which slot is answered; nil: that there are no keys.
    var slotOfDrawnNode: () -> Slot? = { nil }

    func requestSlotOfDrawnNode(token: UInt64) {
        let number = slotOfDrawnNode()?.index ?? Slot.count
        clients.complete(token, with: .answer(.count(UInt64(number))), servedBy: server)
    }

    /// What operators asked for.
    private(set) var orders: [(text: String, token: UInt64)] = []

    func administer(_ text: String, token: UInt64) { orders.append((text, token)) }

    func perform(_ operation: AdminOperation, token: UInt64) { orders.append((operation.command, token)) }

    func requestLeaders(of slot: Slot?, token: UInt64) {
        clients.completeStatus(token, text: Array("of \(slot.map { "\($0)" } ?? "all")".utf8))
    }

    func requestStatus(token: UInt64) { statusRequests.append(token) }

    /// Answers what waits at `index`.
    func answer(at index: Int = 0, with outcome: Outcome) {
        clients.complete(pending.remove(at: index).token, with: outcome, servedBy: server)
    }

    /// Answers all that waits, the first first.
    func answerAll(_ outcome: (Submission) -> Outcome = { .found(entry($0.key)) }) {
        let waiting = pending
        pending = []
        for submission in waiting {
            clients.complete(submission.token, with: outcome(submission), servedBy: server)
        }
    }
}

/// An entry as a GET finds it.
func entry(_ value: [UInt8]) -> Entry {
    Entry(
        value: value, version: Version(epoch: 3, sequence: 4), timestamp: Timestamp(milliseconds: 5), expiry: nil)
}
