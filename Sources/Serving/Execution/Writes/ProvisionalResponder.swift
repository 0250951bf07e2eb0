import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcWire

/// Lets a write that a member has forwarded take one round trip. In a group of two or three, that member and the leader are a majority. So
/// the leader responds as soon as its own log is durable, and the member holds the response until it has the entry durably too
/// (`HeldResponses`).
///
/// Invariant: a provisional response leaves only after its entry is durable here.
///
/// A client may thus know of a write that is still pending at the leader, so every read there must wait for the pending writes that it could
/// see. Keyspace events and invalidations leave at the commit and must not come after the reply, so nothing is provisional while they are on.
package final class ProvisionalResponder: ReplicatorAccess {
    /// The writes that one member has forwarded to one shard, and that have no response yet.
    private final class Queue {
        let leadership: Leadership
        let replica: Replica
        let flow: Flow
        let origin: Origin
        /// By ascending version.
        var writes: Deque<WaitingWrite> = Deque()

        init(_ leadership: Leadership, _ flow: Flow, _ origin: Origin) {
            (self.leadership, replica, self.flow, self.origin) = (leadership, leadership.replica, flow, origin)
        }
    }

    /// Responses that the member may still be holding.
    private struct Sent {
        let queue: Queue
        let position: Version
        let time: Instant

        var isCommitted: Bool { position <= queue.replica.log.commit }
    }

    /// A member whose disk is slower than that hears that the others have committed the entry.
    private static let patience: Duration = .milliseconds(2)
    private static let readWaitMax: Duration = .milliseconds(200)

    private var queues: [Queue] = []
    private var sent: [Sent] = []
    private var waitingReads: [(since: Instant, patience: Duration, read: (Bool) -> Void)] = []
    /// When `remindSlowMembers` has work.
    private(set) var nextReminderAt: Instant?

    package let replicator: Replicator
    private let responder: Responder
    private let keyEvents: KeyEvents
    private let memory: MemoryLimits
    private let votes: VoteTable

    init(_ replicator: Replicator, _ responder: Responder, _ keyEvents: KeyEvents, _ memory: MemoryLimits, _ votes: VoteTable) {
        (self.replicator, self.responder, self.keyEvents, self.memory) = (replicator, responder, keyEvents, memory)
        self.votes = votes
    }

    /// A member acknowledges a write before it answers its client. Call this before a peer's request or answer is handled, so that the
    /// client's next read does not find the write pending, and its next write is judged by the memory that the first has taken or freed.
    package func commitAcknowledged() {
        guard !sent.isEmpty else { return }
        replicator.commitAcknowledged()
        if memory.hasMemoryLimits { memory.review() }
    }

    /// Runs `read` once the tables have every write that has been answered so far. It is for counts that pass no `ReadPath`.
    /// - Parameter read: gets false if it runs without some of them, because they take longer than `patience`.
    package func afterCommits(within patience: Duration? = nil, _ read: @escaping (Bool) -> Void) {
        if areCommitted(asOf: now) { read(true) } else { waitingReads.append((now, patience ?? Self.readWaitMax, read)) }
    }

    /// Takes over a write that has just been appended, if its response can be provisional.
    @inline(__always)
    func take(_ write: WaitingWrite, _ replica: Replica, _ leadership: Leadership) -> Bool {
        write.origin != .coordinator && write.consistency == .quorum && enqueue(write, replica, leadership)
    }

    private func enqueue(_ write: WaitingWrite, _ replica: Replica, _ leadership: Leadership) -> Bool {
        if let queue = queues.last(where: { $0.leadership === leadership && $0.origin == write.origin }) {
            queue.writes.append(write)
            return true
        }
        guard replica.memberCount <= 3 || has(.releaseInLargeGroups), !mustCommitFirst,
            let flow = leadership.flows.first(where: { $0.peer.session == write.origin.session }), flow.isInStep
        else { return false }
        queues.append(Queue(leadership, flow, write.origin))
        queues[queues.count - 1].writes.append(write)
        return true
    }

    /// Responds to the writes that have become durable here, or that the other members have committed first.
    @inline(__always)
    func sendResponses() { if !queues.isEmpty || !sent.isEmpty || !waitingReads.isEmpty { respond() } }

    private func respond() {
        for queue in queues { respond(to: queue) }
        queues.removeAll { $0.writes.isEmpty }
        runWaitingReads()
        sent.removeAll { $0.isCommitted && $0.queue.flow.acknowledged >= $0.position }
        nextReminderAt = sent.first(where: \.isCommitted).map { $0.time + Self.patience }
    }

    /// Whether a read of all this node's tables has to wait on. A shard without a majority holds none up for long.
    func holdsBack(readFrom since: Instant) -> Bool { !areCommitted(asOf: since) && now.since(since) < Self.readWaitMax }

    private func runWaitingReads() {
        // A later read needs all the writes that an earlier one needs.
        var isComplete: Bool = true
        for item in exchange(&waitingReads, with: []) {
            isComplete = isComplete && areCommitted(asOf: item.since)
            if isComplete || now.since(item.since) >= item.patience { item.read(isComplete) } else { waitingReads.append(item) }
        }
    }

    private func respond(to queue: Queue) {
        let replica: Replica = queue.replica
        while let version = queue.writes.first?.version, version <= replica.log.commit, let write = queue.writes.popFirst() {
            responder.answer(write)
        }
        guard !queue.writes.isEmpty, !mustCommitFirst, queue.flow.isInStep else { return handBack(queue) }
        let durable: Version = has(.respondBeforeLeaderSync) ? replica.log.position : replica.log.durable
        let count: Int = (0..<queue.writes.count).partition { queue.writes[$0].version <= durable }
        guard count > 0, case let position = queue.writes[count - 1].version else { return }
        var responses: ProvisionalResponses = ProvisionalResponses(
            through: ShardPosition(shard: replica.shard, epoch: replica.epoch, position: position))
        while let version = queue.writes.first?.version, version <= position, let write = queue.writes.popFirst() {
            if !responses.run.append(write) {
                responses.others.append(ForwardedResponse(number: write.number, result: .outcome(write.outcome)))
            }
        }
        guard let node = replicator.peers[queue.origin]?.member?.node else { return }
        send(.provisional(responses), to: node)
        sent.append(Sent(queue: queue, position: position, time: now))
    }

    private var mustCommitFirst: Bool { keyEvents.areReported }

    private func handBack(_ queue: Queue) {
        while let write = queue.writes.popFirst() { queue.leadership.waiting.insert(write) }
    }

    /// Commit notices usually wait until all members have an entry.
    func remindSlowMembers() {
        sent.removeAll { item in
            guard item.isCommitted, item.time + Self.patience <= now else { return false }
            if item.queue.flow.acknowledged < item.position { replicator.hurryStream(of: item.queue.replica) }
            return true
        }
        nextReminderAt = sent.first(where: \.isCommitted).map { $0.time + Self.patience }
    }

    /// Lets `Admission` see that a shard is stuck.
    func onTick() {
        runWaitingReads()
        for queue in queues { queue.leadership.waiting.provisionalSince = queue.writes.first?.since }
        for item in sent.reversed() where !item.isCommitted { item.queue.leadership.waiting.provisionalSince = item.time }
    }

    /// Whether the tables have the writes and parallel commits whose responses had left at `time`.
    /// - Parameter replica: nil for all shards.
    func areCommitted(asOf time: Instant, in replica: Replica? = nil) -> Bool {
        sent.allSatisfy { $0.time > time || $0.isCommitted || replica != nil && replica !== $0.queue.replica }
            && votes.areApplied(asOf: time, in: replica)
    }

    /// The writes without a response join the others that wait. A member that holds responses sends their requests again in the next epoch.
    func onStepDown(from leadership: Leadership) {
        for queue in queues where queue.leadership === leadership { handBack(queue) }
        queues.removeAll { $0.leadership === leadership }
        sent.removeAll { $0.queue.leadership === leadership }
    }
}
