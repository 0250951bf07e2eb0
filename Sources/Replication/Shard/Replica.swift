import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// What one node knows and holds of one shard.
///
/// Invariants:
/// - `heldEpoch` = h and `holding` = whole mean: table and log are a prefix of the shard's order as the
///   leaders up to epoch h gave it, and contain everything up to the base of h.
/// - The node is *complete* when that holds for the epoch of `configuration`, durably. Only then does it
///   acknowledge, confirm, promise, accept, or supply others.
/// - `acceptor` and `proposer` are about the successor of `configuration` and fall away with it.
package final class Replica {
    /// How much of the shard's data is here.
    package enum Holding: UInt8, Sendable {
        // The numbers are on disk: do not change them.
        case nothing = 0
        /// A copy is under way: good for nothing until it is done.
        case partial = 1
        case whole = 2
    }

    // What requests touch: in the order of their places in memory, whose beginning is fetched ahead
    // (`Replicator.prefetch`).
    /// The sums over all shards of the node, which hear of every change here that they count.
    private let node: SlotCensus
    package internal(set) var log = ShardLog()
    /// What the table holds, and with `holding` whole all of it: exactly what the writes up to `log.commit` made.
    package internal(set) var tally: Tally {
        didSet { node.note(oldValue, tally, of: shard.slot, isLed: leadership != nil) }
    }
    /// There while this node is the leader of `configuration` and has been since it was decided.
    package internal(set) var leadership: Leadership? {
        get { currentLeadership }
        set {
            let old = currentLeadership
            currentLeadership = newValue
            node.note(old, newValue, keys: keys, bytes: bytes)
            unsettle()
        }
    }
    private var currentLeadership: Leadership?
    /// Of `configuration`; 0: there is none. Kept beside it, since to look into an optional struct copies it.
    package private(set) var epoch: Epoch = 0
    package internal(set) var heldEpoch: Epoch = 0 { didSet { unsettle() } }
    package let shard: ShardID
    /// The slot in which its records lie.
    package var slot: Slot { shard.slot }
    private var memberCountByte: UInt8 = 0
    package internal(set) var holding = Holding.nothing {
        didSet {
            node.note(oldValue, holding)
            unsettle()
        }
    }
    /// Whether `holding` and `heldEpoch` are on disk, or follow from what is there: where the configuration was accepted
    /// here, durably, it is not forgotten, and all up to its base is there.
    var isHeldDurably = false { didSet { unsettle() } }
    /// The table holds something that was not written so: good for nothing but to be repaired. The log is sound.
    package internal(set) var isCorrupt = false { didSet { unsettle() } }
    /// Its digest differs from another member's, and no majority has said yet which of them is right.
    package internal(set) var isDisputed = false { didSet { unsettle() } }
    /// This node leads the shard by a configuration from before its start. It no longer knows which versions it gave to writes, so a
    /// new epoch must be decided before it gives any.
    package internal(set) var mustReopen = false {
        didSet {
            node.noteReopening(oldValue, mustReopen)
            unsettle()
        }
    }
    /// The leader's stream went on beyond the end of the log here: what lies between is missing, and has to be fetched.
    var hasGap = false { didSet { unsettle() } }
    var owesVouch = false
    /// Whether it waits in `ExpiryRound`.
    package var isExpiring = false
    var isProgressDirty = false
    var isRecordDirty = false
    /// Changes whenever the log is cut, so that what was said of the log before does not count after.
    package internal(set) var generation: UInt32 = 0
    /// Nil: none was remembered yet, as with most shards.
    package internal(set) var requests: RequestTable?
    var sparse: SparseReplicaState?

    /// The latest decided configuration known; nil: none yet.
    package internal(set) var configuration: Configuration? {
        didSet {
            epoch = configuration?.epoch ?? 0
            memberCountByte = UInt8(clamping: configuration?.members.count ?? 0)
            unsettle()
        }
    }

    // What is seldom looked at.
    /// Who held the shard before: where a new member may find what it lacks.
    var previousMembers: [Member] = []
    package internal(set) var bases = BaseHistory()

    /// How far this member once held the shard in the present epoch: what it may have acknowledged or
    /// promised. A copy that does not reach it does not make the member complete again.
    var floor = Version.zero

    /// The epoch in which the leader asked for a learner here.
    var invitedEpoch: Epoch = 0 { didSet { unsettle() } }
    /// No entry of the table expires before; at first nothing is known.
    package var soonestExpiry = Timestamp(milliseconds: 0) { didSet { node.expiries.setSoonest(soonestExpiry, in: shard.slot) } }
    /// When the leader compares its digest with those of the other members next.
    var nextVouchAt = Instant.zero
    /// What they said of it the last time.
    var votes: DigestVotes?

    /// - Parameter node: the census of the node that the shard is counted in.
    init(shard: ShardID, node: SlotCensus = SlotCensus()) {
        self.shard = shard
        self.node = node
        tally = Tally(of: shard.slot)
    }

    /// Whether the shard is at rest, and whose it is, is to be looked at again.
    package func unsettle() {
        node.unsettled.insert(shard)
        node.steady.remove(shard)
    }

    /// The leadership of this shard went on.
    func phaseChanged(from old: Leadership.Phase, to new: Leadership.Phase) {
        node.note(old, new)
        unsettle()
    }

    /// Where `leadership` begins, for `Replica.expectParts`.
    @inline(__always)
    var leadershipAddress: UnsafeRawPointer? { ObjectPlaces.place(in: &currentLeadership) }

    package var primary: Member? { configuration?.primary }
    var shardConfiguration: ShardConfiguration? { configuration.map { ShardConfiguration(shard: shard, configuration: $0) } }
    /// The digest of this copy at its commit position.
    var digestReport: Vouch { Vouch(shard: shard, epoch: epoch, position: log.commit, digest: tally.digest) }
    /// The version that the leader gives its next entry; nil if the epoch has none left.
    package var nextVersion: Version? { log.position.next(in: epoch) }

    /// Of `configuration`.
    package var memberCount: Int { Int(memberCountByte) }
    package var keys: UInt64 { tally.keys }
    package var bytes: UInt64 { tally.bytes }

    /// Whether this node has a part in deciding what follows its configuration.
    package var isChangingHands: Bool { proposer.proposal != nil || isSealed || leadership.map { $0.phase != .open } == true }

    /// Held as of the present epoch, though perhaps not yet durably.
    var isHeld: Bool { holding == .whole && memberCount > 0 && heldEpoch == epoch }

    package var isComplete: Bool { isHeld && isHeldDurably }

    /// Complete, and not known to hold anything wrong.
    package var isTrusted: Bool { isComplete && !isCorrupt }

    package func isMember(_ member: Member) -> Bool { configuration?.members.contains(member) ?? false }

    /// The last uncommitted entry that changes the record, if there is one.
    package func lastPending(of name: [UInt8]) -> LogEntry? { log.lastPending(of: name) }
    package func lastPending(of name: UnsafeRawBufferPointer) -> LogEntry? { log.lastPending(of: name) }
    package func lastPending(of name: UnsafeRawBufferPointer, where changesName: (LogEntry) -> Bool) -> LogEntry? {
        log.lastPending(of: name, where: changesName)
    }
}
