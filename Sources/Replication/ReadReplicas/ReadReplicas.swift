import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Both ends of a read replica: a node that has a copy of every shard and no vote.
///
/// It is a permanent learner. It follows each leader's stream and fetches what it misses; no write or read waits for it, and no log is
/// kept for it. It learns the age of its copies by asking the leaders (`CopyAges`), so their clocks do not matter.
///
/// Invariant: a leader names a shard in its answer only if a majority has confirmed it since the question came, and if all that was
/// committed until then has already left on the same connection.
package final class ReadReplicas: OwnedByReplicator {
    private struct Question {
        let node: NodeID
        let askedAt: UInt64
        let round: UInt64
        let since: Instant
    }

    /// How long a question waits for confirmations. After that, the answer omits the unconfirmed shards.
    private static let confirmationTimeout: Duration = .milliseconds(100)

    /// Nil unless this node is a read replica.
    private var copyAges: CopyAges?
    /// The latest unanswered question of each read replica.
    private var questions: [Question] = []
    /// Sent after the streams of the turn.
    private var answers: [(NodeID, Freshness)] = []

    package let link: ReplicatorLink
    private let confirmations: Confirmations

    init(_ link: ReplicatorLink, _ confirmations: Confirmations, _ settings: ReplicatorSettings) {
        (self.link, self.confirmations) = (link, confirmations)
        copyAges = settings.readerLagMax.map { _ in CopyAges() }
    }

    var hasQuestions: Bool { !questions.isEmpty || !answers.isEmpty }

    private func isOverdue(_ question: Question) -> Bool { now.since(question.since) >= Self.confirmationTimeout }
    func onFollow(_ shard: ShardID) { copyAges?.follow(shard, since: now) }

    func onTick() {
        askForFreshness()
        if questions.contains(where: isOverdue) { delegate?.onConfirmationsChanged() }
    }

    func onFreshnessQuestion(_ askedAt: UInt64, from node: NodeID) {
        questions.removeAll { $0.node == node }
        questions.append(Question(node: node, askedAt: askedAt, round: confirmations.nextRound, since: now))
        confirmations.wantForReadReplica()
    }

    /// Before the streams of the turn are sent.
    func answerReaders() {
        let confirmed = replicator.peers.all.reduce(confirmations.askedRound) { least, peer in
            peer.isConnected && !peer.isReader ? min(least, peer.confirmedRound) : least
        }
        for question in questions.filter({ $0.round <= confirmed && hasCommittedReplies(before: $0) || isOverdue($0) }) {
            questions.removeAll { $0.node == question.node }
            guard let reader = replicator.peers[question.node], reader.isConnected, let member = reader.member else { continue }
            var followed = ShardSet()
            for shard in replicator.configurations.led.shards(of: me) {
                let replica: Replica = replica(shard)
                if follows(member, replica, question.round), hasCommittedReplies(before: question, in: replica) {
                    followed.insert(shard)
                }
            }
            answers.append((question.node, Freshness(askedAt: question.askedAt, shards: followed.words)))
        }
    }

    private func hasCommittedReplies(before question: Question, in replica: Replica? = nil) -> Bool {
        delegate?.hasCommittedReplies(asOf: question.since, in: replica) ?? true
    }

    /// Whether the read replica will have all commits after this turn's streams. Schedules any commit notice that it lacks.
    private func follows(_ reader: Member, _ replica: Replica, _ round: UInt64) -> Bool {
        guard let leadership = replica.leadership, !leadership.isOpening, !replica.isSealed,
            let flow = leadership.flow(to: reader), flow.isDeclared, flow.sent != nil,
            has(.freshenUnconfirmed) || confirmations.isConfirmed(round, replica, leadership)
        else { return false }
        if flow.commitSent < replica.log.commit { replicator.hurryStream(of: replica) }
        return true
    }

    func sendAnswersToReaders() {
        for (node, answer) in exchange(&answers, with: []) { send(.freshness(answer), to: node) }
    }

    package func isFresh(_ replica: Replica) -> Bool {
        guard let lagMax = settings.readerLagMax, let lag = lag(of: replica.shard) else { return false }
        return lag <= lagMax
    }

    /// How far this read replica may be behind in the shard; nil if that is unknown, or this is no read replica.
    package func lag(of shard: ShardID) -> Duration? { copyAges?.age(of: shard, now: now) }

    /// The largest lag of any shard.
    package var lag: Duration? { copyAges?.oldest(of: replicator.configurations.shards, now: now) }

    package var lagWarnings: [String] {
        guard let lagMax = settings.readerLagMax, let lag, lag > lagMax else { return [] }
        return ["\(describeLag(lag, lagMax)): it asks others for what is read here at one"]
    }

    /// Explains that the copy is too stale to be read; nil if staleness is not the problem.
    package func lagReason(in shard: ShardID) -> String? {
        guard let lagMax = settings.readerLagMax, replica(shard).isTrusted else { return nil }
        guard let lag = lag(of: shard) else { return "this reader does not know yet how old its copy is" }
        return lag > lagMax ? describeLag(lag, lagMax) : nil
    }

    private func describeLag(_ lag: Duration, _ lagMax: Duration) -> String {
        "this reader is \(lag.wholeMilliseconds / 1_000) s behind, more than its -max-lag of \(lagMax.wholeMilliseconds / 1_000) s"
    }

    /// Every tick.
    private func askForFreshness() {
        guard copyAges?.mustAsk(now: now) == true else { return }
        for node in replicator.connectedPeers {
            send(.freshnessQuestion(askedAt: now.microseconds), to: node)
        }
    }

    func onFreshness(_ answer: Freshness, from member: Member) {
        let askedAt = Instant(microseconds: answer.askedAt)
        guard copyAges != nil, askedAt <= now, let followed = ShardSet(words: answer.shards) else { return }
        for shard in replicator.configurations.led.shards(of: member) where followed.contains(shard) {
            let replica = replica(shard)
            guard replica.isComplete, !replica.hasGap, replica.pull == nil else { continue }
            copyAges?.freshen(shard, askedAt: askedAt)
        }
    }
}
