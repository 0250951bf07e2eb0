import TorcBase
import TorcEngine
import TorcModel

/// What a node needs to run procedures.
package struct Procedures: ~Copyable {
    /// Nil: it runs none.
    package var runner: (any ProcedureRunner)?
    /// Whether this turn has taken so long that peers have to be heard before another one runs.
    package var isTurnLong: () -> Bool = { false }
    /// A node of the ring that could not keep what procedures and databases leave in a slot.
    package var olderNode: () -> NodeID? = { nil }
    var long: LongCommands = LongCommands()
    /// Slots that hold some.
    var holding = SlotSet()
    let waiters = WaiterTable()
    let snapshots = Snapshots()
    var removed = RemovedKeys()
    var quiet: QuietWrites = QuietWrites()
    /// Where it has had waiters, or has made pages, which no tally counts while they are pending.
    var watched = SlotSet()
    /// Of slots in which writes have waited long.
    private var commits: [Slot: (version: Version, seenAt: Instant)] = [:]

    /// When the slot was last seen to have committed something.
    mutating func lastCommit(of replica: Replica, waitingSince: Instant, now: Instant) -> Instant {
        let known = commits[replica.slot]
        if let known, known.version == replica.log.commit { return known.seenAt }
        let seenAt = known == nil ? waitingSince : now
        commits[replica.slot] = (replica.log.commit, seenAt)
        return seenAt
    }

    /// Why there are none yet, and no databases; nil: there are.
    var obstacle: String? {
        olderNode().map { "scripts and databases need this release on all nodes, and \($0) may have an earlier one" }
    }
}
