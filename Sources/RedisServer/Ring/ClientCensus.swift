import TorcModel
import TorcUV
import TorcWire

/// The client counts, key counts and eviction figures of the other nodes, for INFO.
///
/// Invariant: ready checks and balancers send INFO, so it waits no longer than `waitMax`. A node that is slower counts with its
/// previous answer. One question is under way at most, however many clients ask. Only an INFO that names the keyspace section
/// waits for fresh answers, as DBSIZE does.
final class ClientCensus {
    private static let waitMax: Duration = .milliseconds(50)
    static let question: CommandQuestion = CommandQuestion(RESPCommand([Array("info".utf8)]))
    /// That of an INFO which waits for fresh `KeyspaceRows`.
    static let keyspaceQuestion: CommandQuestion = CommandQuestion(RESPCommand([Array("info".utf8), Array("keyspace".utf8)]))

    private unowned let node: RedisNode
    private var counts: [NodeID: [ReplyRow]] = [:]
    private var waiters: [() -> Void] = []
    /// These wait for all answers to the next question.
    private var patientWaiters: [() -> Void] = []
    private var isAsking: Bool = false
    /// Nil once the question that is under way is late.
    private var timer: Timer?

    init(of node: RedisNode) { self.node = node }

    /// The latest rows of the nodes that are still linked.
    private var allRows: [ReplyRow] { node.ring?.commandPeers.flatMap { counts[$0] ?? [] } ?? [] }
    var rows: [ReplyRow] { allRows.filter(\.bytes.isEmpty) }
    var keyspaceRows: [ReplyRow] { allRows.filter { $0.bytes == KeyspaceRows.tag } }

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
