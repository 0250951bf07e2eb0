import TorcModel

/// Counts the proposals and the closed shards of this node, so that only a bounded number of shards change at a time.
final class ChangeBudget: OwnedByReplicator {
    /// The number of open proposals, at most `proposalsMax`.
    private(set) var proposalCount: Int = 0
    /// The shards that are closed for a planned change.
    var closingCount: Int = 0
    /// The shards whose proposals are held back.
    private(set) var waiting: ShardSet = ShardSet()
    /// At most `startsPerTurnMax`. A leader's proposals without a prepare phase do not count.
    private var startsInTurn: Int = 0

    let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    var startsLeft: Int { max(0, min(settings.proposalsMax - proposalCount, settings.startsPerTurnMax - startsInTurn)) }

    func beginTurn() { startsInTurn = 0 }

    /// Schedules a step for the shards whose proposals may start now.
    func scheduleWaiting(preferring awaited: ShardSet) {
        for _ in 0..<min(startsLeft, waiting.count) {
            if let shard = waiting.removeFirst(preferring: awaited) { attend(replica(shard)) }
        }
    }

    /// - Returns: false if the proposal has to wait.
    func admitProposal(for replica: Replica, hasPreparePhase: Bool) -> Bool {
        guard hasPreparePhase ? startsLeft > 0 : proposalCount < settings.proposalsMax else {
            waiting.insert(replica.shard)
            return false
        }
        if hasPreparePhase { startsInTurn += 1 }
        proposalCount += 1
        return true
    }

    func endProposal(of replica: Replica) {
        guard replica.proposer.proposal != nil else { return }
        replica.proposer.end()
        proposalCount -= 1
    }
}
