/// What may go wrong in a run, by the names of `-faults`.
package enum FaultKind: String, CaseIterable, Sendable {
    /// The process ends at any moment, also in the middle of a turn; what it wrote stays.
    case crash
    /// The machine ends: what was not synced is kept or lost.
    case power
    case pause
    /// The network is cut, one way or both, and heals in any order.
    case partition
    /// Connections break.
    case breaks = "break"
    /// Packets are lost, come twice or late.
    case loss
    /// Some ways are slow.
    case slow
    /// Clocks drift and jump.
    case clock
    /// One machine's clock is set wrong, by hours or years.
    case misset
    /// Disks sync slowly, or fail.
    case disk
    /// A disk has no room for more data for a while.
    case fill
    case wipe
    /// A folder is put back to an earlier state of it.
    case restore
    /// A copied folder starts beside the living node.
    case clone
    case join
    case leave
    /// An operator stops and starts nodes, or has one forgotten.
    case stop
    case forget
    /// A node comes back at another address.
    case move
    /// The disks of a majority of some slot are lost, and an operator accepts what that costs.
    case maim
    /// One bit of an entry on a disk flips.
    case rot
    /// Operators change the settings of the ring.
    case settings
    /// One node more is a reader, which is cut off and paused.
    case reader
    /// Clients do most of their work by scripts, some of which fail halfway, and have keys in database 1.
    case script
    /// No fault: clients use queues and hashes too.
    case collection
    /// No fault: clients swap two more databases, and move a key between these and the first slot.
    case relocation
    /// The members found their ring from one list. Some crash meanwhile, or the founder loses its disk.
    case founding
    /// No fault: clients publish and subscribe.
    case pubsub
    /// Leaders read under leases, and are cut off while their clocks run slow.
    case lease
    /// No fault: clients flush and swap two more databases.
    case flush
    /// No fault: commands run in slices, their effects are staged, and one more database has long scripts.
    case long
    /// No fault: an async database shares the first slot with the keys of the other clients.
    case async
    /// No fault: nodes have little memory, so most requests wait for their keys.
    case cold
    /// No fault: one more database has a `maxmemory` and evicts.
    case cache
    /// No fault: every node has a client that caches keys of one more database.
    case tracking
    /// No fault: clients run transactions and scripts on keys of several more slots.
    case across
    /// No fault: epochs, sequence numbers and tickets start near their limits.
    case aged
    /// No fault: the ring is founded with `-sharding never`. Without this kind and the next three it is founded with `auto`.
    case shard
    /// No fault: the ring is founded with `-sharding always`.
    case spread
    /// The ring is founded with `-sharding always`, and an operator turns it to `auto`.
    case convert
    /// No fault: the ring is founded with `-db0 single`.
    case single
    /// A node is half broken for some seconds, and the others look for such nodes.
    case degrade
    /// A follower reads the change feed.
    case feed
}
