/// A leader's answer to a `SlotFetch`. It shows pending writes too, and counts only if the reservation is validated later.
package struct FetchAnswer: Equatable, Sendable {
    package struct Item: Equatable, Sendable {
        package let name: [UInt8]
        /// Also if it has expired.
        package let entry: Entry?
        /// True if the entry's value was left out.
        package let isElided: Bool

        package init(name: [UInt8], entry: Entry?, isElided: Bool = false) {
            (self.name, self.entry, self.isElided) = (name, entry, isElided)
        }
    }

    package var ticket: Version = .zero
    package let position: Version
    /// The leader's time. Its clients may have seen keys expire up to then.
    package let time: Timestamp
    /// A transaction that uses the slot comes after every `Cut` up to this number.
    package var cut: UInt64 = 0
    /// Why the slot takes no more data, or nil.
    package var shortage: String?
    /// Set if database 0 is over its `maxmemory`, which some scripts may ignore.
    package var memoryRefusal: String?
    /// True if a watched key came and went.
    package var isWatchBroken: Bool = false
    /// One for each of the first names, as far as the answer has room.
    package var items: [Item] = []
    /// What the walk has found.
    package var walked: [Item] = []
    /// Where it goes on; nil if it has ended.
    package var after: [UInt8]?

    package init(position: Version, time: Timestamp) { (self.position, self.time) = (position, time) }
}
