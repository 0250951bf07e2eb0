import TorcModel

/// The entries that a cross-slot transaction needs of one slot, or of a span of slots.
package struct SlotFetch: Equatable, Sendable {
    /// A key under WATCH that was missing when the slot stood at `position`.
    package struct Watch: Hashable, Sendable {
        package let key: [UInt8]
        package let position: Version

        package init(key: [UInt8], position: Version) { (self.key, self.position) = (key, position) }
    }

    /// All entries of some kind, in the order of their names.
    package enum Walk: Hashable, Sendable {
        case pages(of: CollectionID)
        /// Only their names are wanted.
        case keys(prefix: [UInt8])
        /// Only their number and size are wanted.
        case census(Database)
        /// Members of a set or sorted set that the transaction has locked. Only their scores are wanted.
        case members([[UInt8]], of: [UInt8])

        /// A leader looks them up within one turn.
        package static let membersMax: Int = 512
    }

    /// Those slots of a shard whose indices lie in a range. They get a reservation of their own, which covers all their keys.
    package struct Span: Equatable, Sendable {
        /// The shard has the slots that the coordinator expects only in this epoch.
        package let epoch: Epoch
        package let indices: Range<Int>

        package init(_ indices: Range<Int>, in epoch: Epoch) { (self.indices, self.epoch) = (indices, epoch) }
    }

    package var owner: TransactionID
    /// Nil if the slot is to be reserved.
    package var ticket: Version?
    /// Keys and pages.
    package var names: [[UInt8]] = []
    /// If false, long strings are elided. Most are only replaced or deleted.
    package var wantsLongValues: Bool = false
    /// True if requests that wait for the slot keep their deadlines, since the transaction has no long work to do.
    package var isBrief: Bool = false
    package var watches: [Watch] = []
    package var walk: Walk?
    /// Where the walk has stopped before.
    package var after: [UInt8]?

    /// True if the transaction only reads, so that other readers may share its locks.
    package var isShared: Bool = false
    /// True if it wants all keys of the slot.
    package var locksSlot: Bool = false
    /// True if the requests that have waited too long for it get `BUSY`.
    package var runsScript: Bool = false
    /// True if the answer is to have each key's `KeyUse`.
    package var wantsUses: Bool = false
    /// True if the fetch does not count as a use of its keys.
    package var isInspection: Bool = false
    /// True if it is for a blocked command that has been woken. It does not wait for other blocked clients.
    package var isOfWokenClient: Bool = false
    /// The fetch goes to the shard's lowest slot then, and has no names.
    package var span: Span?

    package init(for owner: TransactionID) { self.owner = owner }

    /// The databases whose keys it names. Without any, that is database 0.
    package func databases(in slot: Slot) -> Set<Database> {
        let named: Set<Database> = Set(names.lazy.compactMap { Database(of: $0, in: slot) })
        return named.isEmpty ? [.zero] : named
    }
}
