import TorcBase
import TorcConsensus
import TorcInterface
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
/// - `acceptor` and `proposer` concern the successor of `configuration`, and are reset when it is decided.
package final class Replica {
    /// How much of the shard's data is here.
    package enum Holding: UInt8, Sendable {
        // The numbers are on disk: do not change them.
        case nothing = 0
        /// A copy is in progress, and is unusable until it finishes.
        case partial = 1
        case whole = 2
    }

    /// The node's totals, which the observers below keep up to date.
    private let node: SlotCensus
    package internal(set) var log = ShardLog()
    /// The counts and digest of all its slots. If `holding` is whole, they reflect exactly the writes up to `log.commit`.
    package private(set) var tally: Tally {
        didSet { node.note(oldValue, tally, isLed: leadership != nil) }
    }
    package private(set) var slotTallies: SlotTallies
    /// Set while this node leads `configuration`, and has done so since it was decided.
    package internal(set) var leadership: Leadership? {
        didSet {
            node.note(oldValue, leadership, slots: slotCount, keys: tally.keys, bytes: tally.bytes)
            unsettle()
        }
    }
    /// The epoch of `configuration`, or 0. It is cached because reading a field of an optional struct copies the struct.
    package private(set) var epoch: Epoch = 0
    package internal(set) var heldEpoch: Epoch = 0 { didSet { unsettle() } }
    package let shard: ShardID
    private var memberCountByte: UInt8 = 0
    package internal(set) var holding = Holding.nothing {
        didSet {
            node.note(oldValue, holding, slots: slotCount)
            unsettle()
        }
    }
    /// Whether `holding` and `heldEpoch` are on disk, or follow from a durable acceptance of the configuration, which implies the
    /// log up to its base.
    var isHeldDurably = false { didSet { unsettle() } }
    /// The table differs from what was written, and is unusable until it is repaired. The log is intact.
    package internal(set) var isCorrupt = false { didSet { unsettle() } }
    /// Its digest differs from another member's, and no majority has said yet which of them is right.
    package internal(set) var isDisputed = false { didSet { unsettle() } }
    /// This node leads the shard by a configuration from before its start. It no longer knows which versions it gave to writes, so a
    /// new epoch must be decided before it gives any.
    package internal(set) var mustReopen = false {
        didSet {
            node.noteReopening(oldValue, mustReopen, slots: slotCount)
            unsettle()
        }
    }
    /// The leader's stream has skipped past the end of this log, so the missing entries must be fetched.
    var hasGap = false { didSet { unsettle() } }
    /// True between the two decisions of a merge.
    package private(set) var isRetired: Bool = false
    var isDigestCheckDue = false
    var isProgressDirty = false
    var isRecordDirty = false
    /// Changes whenever the log is truncated or replaced, which invalidates pending notices of durability.
    package internal(set) var generation: UInt32 = 0
    /// Nil until a request is remembered.
    package internal(set) var requests: RequestTable?
    var inheritedRequests: InheritedRequests?

    /// The latest decided configuration that this node knows.
    package internal(set) var configuration: Configuration? {
        didSet {
            epoch = configuration?.epoch ?? 0
            memberCountByte = UInt8(clamping: configuration?.members.count ?? 0)
            isRetired = configuration?.receiver != nil
            if isPlaceholder, let slots = configuration?.slots { setSlots(slots) }
            unsettle()
        }
    }

    /// True until the shard's slots are known. It stands for its first slot alone meanwhile.
    private(set) var isPlaceholder: Bool = true
    /// The previous epoch's members, from which a new member may fetch data.
    var previousMembers: [Member] = []
    package internal(set) var bases = BaseHistory()

    /// The highest position that this member may have acknowledged or promised in the current epoch. A new copy must reach it
    /// before the member is complete again.
    var floor = Version.zero

    /// The epoch in which the leader invited this node as a learner.
    var invitedEpoch: Epoch = 0 { didSet { unsettle() } }
    /// When the leader compares its digest with those of the other members next.
    var nextDigestCheckAt = Instant.zero
    /// The members' answers in the latest comparison.
    var votes: DigestVotes?

    // The choice of the next configuration.

    package internal(set) var acceptor: Acceptor = Acceptor() { didSet { unsettle() } }
    var proposer: Proposer = Proposer()
    /// An epoch that this node may have led before its restart: it had accepted the value, and may have learned of the decision.
    var ledBefore: Epoch = 0

    // Fetching, supplying and dropping copies.

    var pull: Pull? { didSet { unsettle() } }
    var suspendedCopy: SuspendedCopy?
    /// The number of failed pulls, which selects the next source.
    var pullAttempts: Int = 0
    /// One for each node that copies the shard from here.
    var logPins: [LogPin] = []
    /// Until when the log must not be trimmed, since a copy that began at its start will need it.
    var pinnedUntil: Instant = .zero
    /// Until when the log is kept for a copy outside the shard's members, unless the backlog is full.
    package var keptUntil: Instant = .zero
    /// When a surplus copy next asks the leader whether it may be dropped.
    var nextDropQueryAt: Instant = .zero
    /// The leader's latest reason, in this epoch, why this copy may not be dropped yet.
    var dropDelay: DropDelay?

    // Scrubs and repairs of the table.

    /// The scrub or repair in progress.
    var scrub: Scrub? { didSet { isScrubbing = scrub != nil } }
    /// Cached for writes, like `epoch`.
    private(set) var isScrubbing: Bool = false
    /// The only member to repair from, if the operator has chosen one.
    var repairSource: Member?
    /// The position at which an operator has last chosen a copy as the right one. The table may differ from the log up to there.
    package internal(set) var chosenAt: Version?
    var repairAttempts: Int = 0

    // The operator's order to continue without a lost majority.

    /// The latest order, kept so that it can be repeated to other nodes.
    var repairOrder: RepairOrder?
    var orderValidUntil: Instant = .zero
    /// The highest epoch of any shard when the order came.
    var repairFloor: Epoch = 0
    /// The member whose incomplete copy the next epoch starts from.
    var recoverySource: Member?
    /// The member to fetch missing data from, according to the order.
    var pullSource: Member?
    /// The epoch and position at which the order made this copy count as complete.
    package internal(set) var recoveredAt: (epoch: Epoch, position: Version)?

    /// - Parameter node: the census of the node that the shard is counted in.
    init(shard: ShardID, node: SlotCensus = SlotCensus()) {
        self.shard = shard
        self.node = node
        tally = Tally(of: shard.firstSlot)
        slotTallies = SlotTallies(SlotSet([shard.firstSlot]), spansRing: false, in: node.tallies)
    }

    func setSlots(_ slots: SlotSet) {
        let before: SlotCounts = census
        slotTallies = SlotTallies(slots, spansRing: slots.count == node.ringSlotCount, in: node.tallies)
        isPlaceholder = false
        node.replace(before, by: census)
    }

    // MARK: Tallies

    @inline(__always)
    package func tally(of slot: Slot) -> Tally { slotTallies[slot] }

    /// - Parameter new: of one of the shard's slots.
    @inline(__always)
    func setTally(_ new: Tally) {
        let old: Tally = slotTallies.replace(by: new)
        var sum: Tally = tally
        sum.replace(old, by: new)
        tally = sum
        if new.differsInUpkeep(from: old) { node.delegate?.onUpkeepChange(in: new.slot, new) }
    }

    func changeTally(of slot: Slot, _ change: (inout Tally) -> Void) {
        var new: Tally = tally(of: slot)
        change(&new)
        setTally(new)
    }

    func resetTallies() {
        forEachSlot { setTally(Tally(of: $0)) }
        addUpTallies()
    }

    /// The sum may have been stored for records that have rotted since.
    func addUpTallies() { tally = slots.reduce(Tally(of: firstSlot)) { $0 + slotTallies[$1] } }

    /// Restores the stored sum. The slots' tallies stay as they are.
    func restoreTally(_ sum: Tally) { tally = sum }

    /// Invalidates what the census has cached about this shard's state.
    package func unsettle() {
        node.unsettle(shard)
    }

    func phaseChanged(from old: Leadership.Phase, to new: Leadership.Phase) {
        node.note(old, new, slots: slotCount)
        unsettle()
    }

    /// Called when the next configuration is decided, or the stored state turns out not to be this member's.
    func forgetSuccession() { (acceptor, proposer) = (Acceptor(), Proposer()) }

    /// Whether this node has voted on the next epoch, and so takes no further part in the current one (`Acceptor`).
    package var isSealed: Bool { acceptor.promised != nil }

    /// Whether the log may be needed although all members have what is in it.
    package func keepsLog(at now: Instant) -> Bool { now < pinnedUntil || now < keptUntil }

    /// True if no vote, copy, scrub or repair has left anything to look at.
    var isIdle: Bool {
        acceptor.isUnused && proposer.isUnused && ledBefore == 0 && inheritedRequests == nil
            && pull == nil && suspendedCopy == nil && pullAttempts == 0 && logPins.isEmpty && pinnedUntil == .zero
            && keptUntil == .zero && nextDropQueryAt == .zero && dropDelay == nil
            && !isScrubbing && repairSource == nil && repairAttempts == 0
            && repairOrder == nil && recoverySource == nil && pullSource == nil && recoveredAt == nil
    }

    package var primary: Member? { configuration?.primary }
    var shardConfiguration: ShardConfiguration? { configuration.map { ShardConfiguration(shard: shard, configuration: $0) } }
    /// The digest of this copy at its commit position.
    var digestReport: Vouch { Vouch(shard: shard, epoch: epoch, position: log.commit, digest: tally.digest) }
    /// The version that the leader gives its next entry; nil if the epoch has none left.
    package var nextVersion: Version? { log.position.next(in: epoch) }

    package var memberCount: Int { Int(memberCountByte) }
    package var keys: UInt64 { size(counted: tally.keys) }
    package var bytes: UInt64 { size(counted: tally.bytes) }

    /// The tally of a partial copy does not cover all its records, so removing one can take it below zero.
    private func size(counted count: UInt64) -> UInt64 {
        Int64(bitPattern: count) < 0 && !node.countsBelowZero ? 0 : count
    }

    /// Whether this node is taking part in a reconfiguration of the shard.
    package var isReconfiguring: Bool { proposer.proposal != nil || isSealed || leadership.map { $0.phase != .open } == true }

    /// Held as of the present epoch, though perhaps not yet durably.
    var isHeld: Bool { holding == .whole && memberCount > 0 && heldEpoch == epoch }

    package var isComplete: Bool { isHeld && isHeldDurably }

    /// Complete, and not known to be corrupt.
    package var isTrusted: Bool { isComplete && !isCorrupt }

    package func isMember(_ member: Member) -> Bool { configuration?.members.contains(member) ?? false }

    /// The last uncommitted entry that changes the record, if there is one.
    package func lastPending(of name: [UInt8], in slot: Slot) -> LogEntry? {
        name.withUnsafeBytes { lastPending(of: $0, in: slot) }
    }

    package func lastPending(of name: UnsafeRawBufferPointer, in slot: Slot) -> LogEntry? {
        log.lastPending(of: name) { $0.changes(name, in: slot) }
    }

    package func lastPending(of name: UnsafeRawBufferPointer, where changesName: (LogEntry) -> Bool) -> LogEntry? {
        log.lastPending(of: name, where: changesName)
    }

}
