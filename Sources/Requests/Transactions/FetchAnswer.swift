import TorcModel

/// A leader's answer to a `SlotFetch`. It shows pending writes too, and counts only if the reservation is validated later.
package struct FetchAnswer: Equatable, Sendable {
    package struct Item: Equatable, Sendable {
        package let name: [UInt8]
        /// Also if it has expired.
        package var entry: Entry?
        /// True if the entry's value was left out.
        package let isElided: Bool
        /// As it was before the fetch.
        package var use: KeyUse?

        package init(name: [UInt8], entry: Entry?, isElided: Bool = false) {
            (self.name, self.entry, self.isElided) = (name, entry, isElided)
        }
    }

    /// The size of a database, or of a shard's share of it.
    package struct Census: Equatable, Sendable {
        package static let empty: Census = Census(keys: 0, bytes: 0)

        package private(set) var keys: UInt64
        /// An estimate.
        package private(set) var bytes: UInt64

        package init(keys: UInt64, bytes: UInt64) { (self.keys, self.bytes) = (keys, bytes) }

        package mutating func add(_ other: Census) { (keys, bytes) = (keys &+ other.keys, bytes &+ other.bytes) }
    }

    package var ticket: Version = .zero
    package let position: Version
    /// The leader's time. Its clients may have seen keys expire up to then.
    package let time: Timestamp
    /// A transaction that uses the slot comes after every `Cut` up to this number.
    package var cut: UInt64 = 0
    /// Why the slot takes no more data, or nil.
    package var shortage: String?
    /// Set if the database of a fetched key is over its `maxmemory`, which some scripts may ignore.
    package var memoryRefusal: String?
    /// The watches of the fetch whose keys have been written since.
    package var brokenWatches: [SlotFetch.Watch] = []
    /// One for each of the first names, as far as the answer has room.
    package var items: [Item] = []
    /// What the walk has found.
    package var walked: [Item] = []
    /// Where it goes on; nil if it has ended.
    package var after: [UInt8]?
    package var census: Census?
    /// The bit pattern of each member's score, or of NaN if it is missing.
    package var scores: [UInt64] = []

    package init(position: Version, time: Timestamp) { (self.position, self.time) = (position, time) }
}
