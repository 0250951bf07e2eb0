import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// A client's request that its coordinator has not answered.
final class RequestInFlight {
    /// The request's bytes stay in the log entry or the sent message until a retry needs a copy.
    private enum Contents {
        case submitted([UInt8], Operation)
        case set(LogEntry)
        case sent(SentRequests, Int)
    }

    let token: UInt64
    let request: RequestID
    let slot: Slot
    private var contents: Contents
    let isWrite: Bool
    private(set) var consistency: Consistency
    /// It moves while the slot's leader is busy with a long command.
    var deadline: Instant
    /// The epoch of the first attempt that may have been admitted. It is 0 for an attempt at another coordinator, and nil if there was none.
    var firstEpoch: Epoch?
    /// How many attempts may have been admitted. The client's own earlier attempts always count as one.
    var openSends: Int
    var sentEpoch: Epoch = 0
    /// Where it was last sent, or nil while it is stalled.
    var target: NodeID?
    /// How many attempts of earlier epochs that node may still hand back.
    var staleAttempts: Int = 0
    /// The shard whose later requests wait behind it.
    var stalledIn: ShardID?
    /// Gets the outcome of a request that has no client.
    var onEnd: ((Outcome) -> Void)?
    /// The number of the request that this read must not pass, or 0 (`ReadLines`).
    var predecessor: UInt64 = 0
    /// What it has found while that one was in flight.
    var heldAnswer: (outcome: Outcome, server: NodeID)?
    /// True once it has been sent after an earlier attempt, whatever became of that.
    var wasResent: Bool = false

    init(
        token: UInt64, request: RequestID, slot: Slot, key: [UInt8], operation: Operation,
        consistency: Consistency, deadline: Instant, isRetry: Bool
    ) {
        self.token = token
        self.request = request
        self.slot = slot
        contents = .submitted(key, operation)
        isWrite = operation.isWrite
        self.consistency = consistency
        self.deadline = deadline
        firstEpoch = isRetry ? 0 : nil
        openSends = isRetry ? 1 : 0
    }

    /// A write that this node, as the leader, has appended to its log.
    convenience init(_ entered: EnteredRequest, at node: NodeID) {
        let entry = entered.entry
        self.init(
            token: entered.token, as: entry.request.general, entered.slot,
            .set(entry), isWrite: true, entered.consistency,
            epoch: entry.version.epoch, deadline: entered.deadline, to: node)
    }

    /// A request that was forwarded in a batch, at offset `place`. Returns nil if there is none.
    convenience init?(token: UInt64, _ sent: SentRequests, at place: Int) {
        guard
            let (number, slot, epoch, isWrite, consistency, contents) = sent.run.at(
                place,
                { request, address in
                    let contents: Contents = request.isCommand ? .submitted([], request.operation) : .sent(sent, place)
                    return (address.number, request.slot, address.epoch, request.isWrite, request.consistency, contents)
                })
        else { return nil }
        self.init(
            token: token, as: RequestID(origin: sent.run.origin, number: number), slot, contents, isWrite: isWrite,
            consistency, epoch: epoch, deadline: sent.deadline, to: sent.node)
    }

    private init(
        token: UInt64, as request: RequestID, _ slot: Slot, _ contents: Contents, isWrite: Bool, _ consistency: Consistency,
        epoch: Epoch, deadline: Instant, to node: NodeID
    ) {
        self.token = token
        self.request = request
        self.slot = slot
        self.contents = contents
        self.isWrite = isWrite
        self.consistency = consistency
        self.deadline = deadline
        firstEpoch = epoch
        openSends = 1
        sentEpoch = epoch
        target = node
    }

    var key: [UInt8] {
        switch contents {
        case .submitted(let key, _): key
        case .set(let entry): entry.withSmallValue { key, _ in Array(key) } ?? entry.key
        case .sent(let sent, let place): sent.run.at(place) { request, _ in Array(request.key) } ?? []
        }
    }

    var operation: Operation {
        switch contents {
        case .submitted(_, let operation): operation
        case .sent(let sent, let place): sent.run.at(place) { request, _ in request.operation } ?? .get
        case .set(let entry): .write(Write(.set(entry.withSmallValue { Array($1) } ?? []), for: .forever))
        }
    }

    var lane: Lane { onEnd == nil ? Lane(ofToken: token) : .own }

    var isProcedure: Bool {
        if case .submitted(_, .procedure) = contents { true } else { false }
    }

    /// The copy that was asked lacks a write that the client has seen, so the leader must answer.
    func askLeader() {
        consistency = .quorum
        (target, firstEpoch, openSends) = (nil, nil, 0)
    }

    /// Forgets all attempts of a read.
    /// - Parameter time: its earliest deadline.
    func beginAgain(behind predecessor: UInt64, notBefore time: Instant) {
        (target, firstEpoch, openSends, sentEpoch) = (nil, nil, 0, 0)
        (self.predecessor, heldAnswer, wasResent, deadline) = (predecessor, nil, false, max(deadline, time))
    }

    /// The request's target has vanished, and the request may have crashed it.
    func noteLoss(_ settings: ReplicatorSettings) {
        guard case .submitted(let key, .procedure(var procedure)) = contents, !procedure.isInquiry else { return }
        procedure.lossesMax -= min(procedure.lossesMax, 1)
        // If the answer tells a blocking command to wait, its next tries use the inquiry's database and RESP version.
        let database: Database = settings.has(.inquireInDatabaseZero) ? .zero : procedure.database
        let inquiry: Procedure = .inquiry(in: database, procedure.version, isWrite: isWrite)
        contents = .submitted(key, .procedure(procedure.lossesMax > 0 ? procedure : inquiry))
    }

    /// From now on it only asks whether an earlier attempt has run.
    /// - Returns: false if it is no procedure.
    func becomeInquiry() -> Bool {
        guard case .submitted(let key, .procedure(let procedure)) = contents else { return false }
        contents = .submitted(key, .procedure(.inquiry(in: procedure.database, procedure.version, isWrite: isWrite)))
        return true
    }

    /// Whether it asks for a further piece of a long reply. No other leader has that snapshot, so it is no use to ask again.
    var readsSnapshot: Bool {
        if case .submitted(_, .procedure(let procedure)) = contents, case .piece = procedure.manner { true } else { false }
    }

    /// Any copy answers reads at `one`.
    var isInOrder: Bool { consistency != .one || isWrite }

    /// Whether it is a read at `one` that the copy has left to the leader.
    func isDeclined(by outcome: Outcome) -> Bool { !isInOrder && outcome == .refused(.interrupted) }

    /// Whether the answer is older than what the client has seen.
    func isBehind(_ outcome: Outcome) -> Bool {
        if !isWrite, case .submitted(_, .procedure(let procedure)) = contents {
            return outcome.procedureReply?.summary.map { $0.version < procedure.floor } ?? false
        }
        guard case .answer(.entriesAt(_, let version)) = outcome, case .query(.entriesSince(_, let floor)) = operation else {
            return false
        }
        return version < floor
    }
}
