import TorcBase
import TorcDefects
import TorcModel

/// Replication's timeouts, rates and limits. The defaults are those of `torc-node`.
package struct ReplicatorSettings: Sendable {
    /// How long a leader may be silent before a failover.
    package var failoverAfter = Duration.seconds(1)
    /// The delay between the failover attempts of successive followers.
    package var failoverRankDelay = Duration.milliseconds(200)
    /// How long a request may wait before the client is told that the ring is unavailable. The reply must arrive before the
    /// client's own timeout, after which libraries resend: Jedis has 2 s.
    package var requestTimeout: Duration = .milliseconds(1_750)
    /// How long a member keeps the promise of a read lease. It is part of the protocol: all nodes must have the same.
    package var leaseTime: Duration = .milliseconds(100)
    /// For simulated rings, most of which have no settings.
    package var alwaysUsesLeases: Bool = false
    /// How long writes that were answered early are gathered before they are synced and sent.
    package var asyncDelay: Duration = .milliseconds(4)
    /// How far an async database may be ahead of its majority: the span of the writes that it can lose, and the age of what it can show.
    package var asyncLagMax: Duration = .milliseconds(500)
    /// The most shards that a node copies at a time.
    package var pullsMax = 32
    /// The most shards that a leader closes at a time for planned changes. Each stays closed for as long as the whole batch
    /// takes.
    package var closingMax = 16
    /// The same limit for a node that stops while no client uses it.
    package var closingMaxAtQuietStop = 128
    /// How many shards a second a node starts to close or to learn; 0 for no limit. These changes are not urgent, and clients
    /// need the processor. A stopping node ignores the limit.
    package var changeRate = 2_000
    /// The time over which a learner spreads its copies, within `changeRate`. When a node leaves, many nodes learn at once, but
    /// each has less to copy.
    package var learningTime = Duration.seconds(6)
    /// How long a planned change may keep a shard closed before it is postponed.
    package var closingTimeout = Duration.seconds(1)
    /// The most proposals that a node has open. After a restart of the ring every shard needs one. Started all at once, they
    /// would time out before their answers were handled.
    package var proposalsMax = 128
    /// The most proposals started in one turn, which keeps turns short.
    package var startsPerTurnMax = 64
    /// The most shards reviewed in one turn after the ring or a connection has changed.
    package var reviewsPerTurnMax = 64
    /// The most pending writes of a shard, which may get all of a node's requests. Further ones wait at the gate.
    package var pendingWritesMax: Int = Limits.requestsInFlightMax
    /// The most surplus copies that ask in one tick whether they may be dropped.
    package var dropQueriesPerTickMax = 128
    /// How long a proposal waits for a majority. Later rounds wait longer.
    package var proposalTimeout = Duration.milliseconds(500)
    /// How long a sealed member waits for a decision before it proposes, plus a random delay of up to the same length.
    package var sealedPatience = Duration.milliseconds(300)
    /// The period of the sweep over all shards.
    package var sweepInterval = Duration.seconds(5)
    /// How long the targets must stay the same before shards are merged.
    package var mergeAfter: Duration = .seconds(60)
    /// How long a shard of all slots waits before it splits, so that all nodes can shorten their clients' pipelines first.
    package var splitNotice: Duration = .milliseconds(250)
    /// Tests and the simulator use rings with fewer slots.
    package var slotCount: Int = Slot.count
    package var pullTimeout = Duration.seconds(1)
    package var dropQueryInterval = Duration.milliseconds(200)
    /// How often the node compares its configurations with a random peer's.
    package var digestInterval = Duration.seconds(1)
    package var chunkBytesMax: Int = Limits.chunkBytesMax
    /// The bytes of tables that a node supplies each second; 0 for no limit.
    package var transferRate = 0
    /// The same limit for one turn, give or take a chunk. Clients' requests wait for the turn.
    package var supplyBytesPerTurnMax = 128 * 1024
    /// A peer with this many unsent bytes gets no further chunk.
    package var supplyUnsentBytesMax = 32 * 1024 * 1024
    /// The most fetches that a supplier queues.
    package var waitingFetchesMax = 4_096
    /// Bytes of log entries that one message carries.
    package var appendBytesMax = 1024 * 1024
    /// Bytes of log entries that a lagging member gets at once. It must be more than clients write in one round trip.
    var catchUpBytesMax: Int { 8 * appendBytesMax }
    /// How often a leader compares the digest of each shard with those of the other members.
    package var antiEntropyInterval = Duration.seconds(60)
    /// The minimum time between the starts of two scrub rounds.
    package var scrubInterval = Duration.seconds(600)
    /// 0 disables the scrub.
    package var scrubBytesPerSecond = 2 * 1024 * 1024
    package var backlogBytesMax: Int = Limits.backlogBytesMax
    /// How far a large shard may raise that limit.
    package var largeBacklogBytesMax: Int = 0
    /// Set only on a read replica, which does not answer from a copy that may be staler than this.
    package var readerLagMax: Duration?
    #if DEFECTS
        /// The mutant that is switched on.
        package var defect: Defect?
    #endif

    /// The epoch in which a lone founder begins. Only the simulator changes it.
    package var firstEpoch: Epoch = 1

    package init() {}

    /// Runs copies and reconfigurations at full speed, at the expense of clients.
    package mutating func transferUnpaced() {
        transferRate = 0
        changeRate = 0
        supplyBytesPerTurnMax = 1024 * 1024
    }
}

extension ReplicatorSettings {
    /// Whether the mutant is switched on.
    @inline(__always)
    package func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}
