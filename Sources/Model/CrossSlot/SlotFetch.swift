/// The entries that a cross-slot transaction needs of one slot.
package struct SlotFetch: Equatable, Sendable {
    /// A key under WATCH that was missing when the slot stood at `position`.
    package struct Watch: Equatable, Sendable {
        package let key: [UInt8]
        package let position: Version

        package init(key: [UInt8], position: Version) { (self.key, self.position) = (key, position) }
    }

    /// All entries of some kind, in the order of their names.
    package enum Walk: Equatable, Sendable {
        case pages(of: CollectionID)
        /// Only their names are wanted.
        case keys(prefix: [UInt8])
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
    /// True if the transaction only reads, so that other readers may share its locks. Only a wide shard understands it.
    package var isShared: Bool = false
    /// True if it wants all keys of the slot. Only a wide shard understands it.
    package var locksSlot: Bool = false
    package var watches: [Watch] = []
    package var walk: Walk?
    /// Where the walk has stopped before.
    package var after: [UInt8]?

    package init(for owner: TransactionID) { self.owner = owner }
}
