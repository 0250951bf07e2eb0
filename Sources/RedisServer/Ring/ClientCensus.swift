import TorcModel
import TorcRequests
import TorcUV
import TorcWire

/// The client counts, key counts and eviction figures of the other nodes, for INFO.
///
/// Invariant: ready checks and balancers send INFO, so it waits no longer than `waitMax`. A node that is slower counts with its
/// previous answer. One question is under way at most, however many clients ask. Only an INFO that asks for the keyspace section
/// waits for fresh answers, and only one that names it waits for a leader of every slot.
final class ClientCensus {
    private static let waitMax: Duration = .milliseconds(50)
    static let question: CommandQuestion = CommandQuestion(RESPCommand([Array("info".utf8)]))
    /// That of an INFO which waits for fresh `KeyspaceRows`.
    static let keyspaceQuestion: CommandQuestion = CommandQuestion(RESPCommand([Array("info".utf8), Array("keyspace".utf8)]))
    /// That of an INFO which fails unless they count every slot.
    static let wholeKeyspaceQuestion: CommandQuestion = CommandQuestion(RESPCommand([Array("info".utf8), KeyspaceRows.slotsTag]))
    /// As long as a request waits for a leader.
    private static let leaderWaitMilliseconds: UInt64 = 1_750

    private unowned let node: RedisNode
    private var counts: [NodeID: [ReplyRow]] = [:]
    private var waiters: [() -> Void] = []
    /// These wait for all answers to the next question.
    private var patientWaiters: [() -> Void] = []
    private var isAsking: Bool = false
    /// Nil once the question that is under way is late.
    private var timer: Timer?
    private var retries: [() -> Void] = []
    private var retryTimer: Timer?

    init(of node: RedisNode) { self.node = node }

    /// The latest rows of the nodes that are still linked.
    private var allRows: [ReplyRow] { node.ring?.commandPeers.flatMap { counts[$0] ?? [] } ?? [] }
    var rows: [ReplyRow] { allRows.filter(\.bytes.isEmpty) }
    var keyspaceRows: [ReplyRow] { allRows.filter { $0.bytes == KeyspaceRows.tag } }
    /// False if a shard has no leader, or had none or two among the nodes as they answered.
    var countsAllSlots: Bool {
        allRows.filter { $0.bytes == KeyspaceRows.slotsTag }.sum() + Int64(node.ring?.counts.led ?? 0) == Slot.count
    }

    /// Calls `goOn` when the rows are as fresh as they will get in time, possibly at once.
    func refresh(_ goOn: @escaping () -> Void) {
        guard !isAsking || timer != nil else { return goOn() }
        waiters.append(goOn)
        ask()
    }

    /// Calls `goOn` when all rows are newer than this call.
    func refreshFully(_ goOn: @escaping () -> Void) {
        patientWaiters.append(goOn)
        ask()
    }

    /// Calls `goOn` when fresh rows count all slots, or a failover should have ended.
    func awaitAllSlots(until deadline: UInt64? = nil, _ goOn: @escaping () -> Void) {
        let loop: Loop = node.clients.loop
        let deadline: UInt64 = deadline ?? loop.turnTime + Self.leaderWaitMilliseconds
        refreshFully { [weak self] in
            guard let self, !countsAllSlots, loop.turnTime < deadline else { return goOn() }
            retries.append { [weak self] in self?.awaitAllSlots(until: deadline, goOn) }
            guard retryTimer == nil else { return }
            retryTimer = Timer(loop) { [weak self] in self?.retry() }
            retryTimer?.start(after: Self.waitMax)
        }
    }

    private func retry() {
        retryTimer.take()?.close()
        for retry in exchange(&retries, with: []) { retry() }
    }

    private func ask() {
        guard !isAsking else { return }
        let patient: [() -> Void] = exchange(&patientWaiters, with: [])
        let loop: Loop = node.clients.loop
        guard let ring = node.ring else {
            waiters += patient
            return release()
        }
        isAsking = true
        timer = Timer(loop) { [weak self] in self?.release() }
        timer?.start(after: Self.waitMax)
        ring.askPeers(Self.keyspaceQuestion) { [weak self] answers in
            guard let self else { return }
            (counts, isAsking) = (answers, false)
            waiters += patient
            release()
            if !patientWaiters.isEmpty { ask() }
        }
    }

    private func release() {
        timer.take()?.close()
        for goOn in exchange(&waiters, with: []) { goOn() }
    }
}
