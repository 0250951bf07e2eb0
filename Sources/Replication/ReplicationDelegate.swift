import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// All that replication tells, or asks of, the layer that proposes entries. Calls come in the middle of a turn.
package protocol ReplicationDelegate: AnyObject {
    // MARK: At the leader

    /// The log may be committed further. Every member has it up to `everywhere`.
    func onCommit(in replica: Replica, _ leadership: Leadership, everywhere: Version)
    /// A confirmation has arrived, or a copy can no longer be read.
    func onConfirmationsChanged()
    /// The shard has opened, a planned change was postponed, or its copy has been repaired.
    func onResume(of replica: Replica)
    /// The copy is corrupt, or differs from the others.
    func onSuspend(of replica: Replica)
    /// The entry that was being computed has met a corrupt record. Its version will go to another entry.
    func onEntryDiscarded(in replica: Replica)
    func onStepDown(from leadership: Leadership)
    /// Return true to put off serving as a new leader, and call `Replicator.attend` when it may begin.
    func delaysOpening(of replica: Replica) -> Bool
    /// Return true to put off a planned change, and call `Replicator.step` when it may go ahead.
    func delaysTransfer(of replica: Replica) -> Bool
    /// False while the shard has state that spans its slots, so that it can neither split nor merge.
    func mayReshape(_ replica: Replica) -> Bool
    /// The shards are about to close. What must hold for all slots of the new shards has to be appended now.
    /// - Parameter firstSlots: the lowest slot of each new shard.
    func willReshape(_ replicas: [Replica], into firstSlots: [Slot])
    /// False if anything waits for the shard or holds it, so that it must be stepped now and then.
    func isIdle(_ replica: Replica) -> Bool
    /// Whether every write is committed that a client may have had its reply to at `time`.
    /// - Parameter replica: nil for all shards that this node leads.
    func hasCommittedReplies(asOf time: Instant, in replica: Replica?) -> Bool
    /// How many versions this node has issued outside its logs (`EpochBudget`).
    var ticketCount: UInt64 { get }
    /// Whether any request waits for cold keys.
    var hasParkedRequests: Bool { get }

    // MARK: At any member

    /// This node is about to begin or cease to lead some shard.
    func onLeaderChange()
    /// Some shard has replaced a leader that this node does not hear.
    func onFailover()
    func onNewEpoch(of replica: Replica)
    /// Other shards have taken the slots of the `old` ones, which this node no longer uses.
    func onReshape(from old: [Replica], to new: [Replica])
    /// This node is about to report its state to the shard's leader.
    func onFollow(_ replica: Replica)

    // MARK: Records

    /// Only while `Replicator.reportsEntries` is set.
    /// - Parameter previous: the version that the table has.
    func willApply(_ entry: LogEntry, after previous: Version, in replica: Replica)
    /// These two only while `Replicator.reportsChanges` is set.
    func onPut(_ name: UnsafeRawBufferPointer, by version: Version, in slot: Slot)
    func onChange(of name: [UInt8], from old: Entry?, to new: Entry?, by version: Version, in slot: Slot)
    func willRemove(_ name: [UInt8], _ old: Entry, in slot: Slot)
    /// An entry deletes what the table lacks, so its writes have created that too.
    func onShortLived(_ name: [UInt8], by version: Version, in slot: Slot)
    /// The table comes from the disk or another node, so the entries up to `log.commit` have not been seen here.
    func onTableLoaded(of replica: Replica)
    /// The slot's soonest expiry has become earlier.
    func onSoonerExpiry(in slot: Slot)
    /// The slot's tally has changed in a way that `Tally.differsInUpkeep`. The store may be in the middle of a change.
    func onUpkeepChange(in slot: Slot, _ tally: Tally)
    func onDrop(of replica: Replica)

    // MARK: Peers

    func onSessionOpened(with node: NodeID)
    func onSessionClosed(with node: NodeID)
    /// A message that is not replication's own.
    func onMessage(_ message: PeerMessage, from node: NodeID)
}
