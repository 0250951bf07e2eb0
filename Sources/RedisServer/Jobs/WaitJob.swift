import TorcConnections
import TorcModel
import TorcRedis
import TorcRequests
import TorcUV

/// WAIT: counts the followers that have the connection's last write on disk, or all followers if it has written nothing. It polls
/// until there are enough or the timeout has passed. For a transaction it asks once, before the transaction runs.
///
/// In an async database the last write says nothing about earlier ones, so it asks for those too (`EarlyWrites`), and answers the
/// lowest count. If a failover has undone one of them it answers 0 at once.
final class WaitJob: RedisJob {
    private static let pause = Duration.milliseconds(2)
    /// Replaces an infinite timeout.
    private static let patienceMax = Duration.seconds(3_600)

    private static let questionsMax: Int = 256

    private let wanted: Int64
    private let patience: Duration
    /// Receives the count. If nil, the count is the reply.
    private let goOn: ((Int64) -> Void)?
    private var deadline = ContinuousClock.now
    private var timer: Timer?
    /// The writes that this round checks, and those of them that too few members have.
    private var writes: [EarlyWrites.Write] = []
    private var lacking: [EarlyWrites.Write] = []
    private var fewestLacking: Int64 = .max
    private var fewestSatisfied: Int64 = .max
    private var isAnyUndone: Bool = false
    private weak var conversation: RedisConversation?

    init(_ wanted: Int64, _ patience: Duration?, goOn: ((Int64) -> Void)? = nil) {
        self.wanted = wanted
        self.patience = min(patience ?? Self.patienceMax, Self.patienceMax)
        self.goOn = goOn
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        deadline = ContinuousClock.now + patience
        // Without a write, version zero of an arbitrary slot counts all followers.
        let last: EarlyWrites.Write = conversation.lastWrite ?? (Slot(key: []), .zero)
        writes = conversation.ownEarlyWrites.map(conversation.earlyWrites.writes) ?? []
        if !writes.contains(where: { $0 == last }) { writes.append(last) }
        beginRound()
    }

    private func beginRound() {
        (lacking, fewestLacking) = ([], .max)
        RequestWindow.run(size: Self.questionsMax) { [self] index, done in
            guard index < writes.count, !isAnyUndone else { return false }
            // Only the leader knows which members have a write.
            conversation?.ask(.query(.holders(writes[index].version)), slot: writes[index].slot, at: .quorum) { [self] outcome in
                add(outcome, of: writes[index])
                done()
            }
            return true
        } finish: { [self] in
            if let conversation { endRound(conversation) }
        }
    }

    private func add(_ outcome: Outcome, of write: EarlyWrites.Write) {
        var holders: Int64 = 0
        if case .answer(.count(let count)) = outcome { holders = Int64(clamping: count) }
        if outcome == .notFound { isAnyUndone = true }
        if holders < wanted {
            lacking.append(write)
            fewestLacking = min(fewestLacking, holders)
        } else {
            fewestSatisfied = min(fewestSatisfied, holders)
        }
    }

    private func endRound(_ conversation: RedisConversation) {
        guard !lacking.isEmpty, !isAnyUndone, ContinuousClock.now < deadline else {
            timer?.close()
            let count: Int64 = min(fewestLacking, fewestSatisfied)
            // The client now knows the fate of these writes.
            if isAnyUndone || lacking.isEmpty && wanted > 0 { conversation.ownEarlyWrites = nil }
            if let goOn { return conversation.end { goOn(count) } }
            return conversation.finish { $0.integer(count) }
        }
        writes = lacking
        let timer = timer ?? Timer(conversation.clients.loop) { [weak self] in self?.beginRound() }
        self.timer = timer
        timer.start(after: Self.pause)
    }

    func hurry() { deadline = ContinuousClock.now }
    func cancel() { timer?.close() }
}

extension RedisConversation {
    @inline(never)
    func noteEarlyWrite() {
        if let lastWrite, earlyWrites.databases.mayHaveKeys(in: lastWrite.slot) {
            earlyWrites.note(lastWrite, in: &ownEarlyWrites)
        }
    }
}
