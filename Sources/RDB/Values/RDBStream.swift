/// A stream with its consumer groups. Times are Unix milliseconds.
///
/// Invariants, which the decoder checks and the encoder relies on:
/// - The ids of `entries` ascend, and none is above `lastID`. Each entry has at least one field.
/// - The ids of a group's `pending` ascend, and each names one of the group's `consumers`.
package struct RDBStream: Equatable, Sendable {
    package struct ID: Comparable, Sendable {
        package static let zero: ID = ID(0, 0)

        package let milliseconds: UInt64
        package let sequence: UInt64

        package init(_ milliseconds: UInt64, _ sequence: UInt64) { (self.milliseconds, self.sequence) = (milliseconds, sequence) }

        package static func < (left: ID, right: ID) -> Bool {
            (left.milliseconds, left.sequence) < (right.milliseconds, right.sequence)
        }
    }

    package struct Entry: Equatable, Sendable {
        package let id: ID
        /// The indices of its fields and values, which alternate, in the stream's `strings`.
        package let strings: Range<Int>

        package init(id: ID, strings: Range<Int>) { (self.id, self.strings) = (id, strings) }
    }

    package struct Group: Equatable, Sendable {
        package let name: [UInt8]
        package let lastID: ID
        /// Nil if it is unknown.
        package let entriesRead: Int?
        package var consumers: [Consumer] = []
        package var pending: [Pending] = []

        package init(name: [UInt8], lastID: ID, entriesRead: Int?) {
            (self.name, self.lastID, self.entriesRead) = (name, lastID, entriesRead)
        }
    }

    package struct Consumer: Equatable, Sendable {
        package let name: [UInt8]
        /// The last attempt to read or claim.
        package let seenTime: UInt64
        /// The last successful attempt, or nil if there was none. Before RDB 11 it is not stored, and is read as `seenTime`.
        package let activeTime: UInt64?

        package init(name: [UInt8], seenTime: UInt64, activeTime: UInt64?) {
            (self.name, self.seenTime, self.activeTime) = (name, seenTime, activeTime)
        }
    }

    /// An entry that was delivered and not acknowledged.
    package struct Pending: Equatable, Sendable {
        package let id: ID
        /// An index into the group's `consumers`.
        package var consumer: Int
        package let deliveryTime: UInt64
        package let deliveryCount: UInt64

        package init(id: ID, consumer: Int, deliveryTime: UInt64, deliveryCount: UInt64) {
            (self.id, self.consumer, self.deliveryTime, self.deliveryCount) = (id, consumer, deliveryTime, deliveryCount)
        }
    }

    package var entries: [Entry] = []
    package var strings: RDBStrings = RDBStrings()
    package var lastID: ID = .zero
    package var maxDeletedID: ID = .zero
    package var entriesAdded: UInt64 = 0
    package var groups: [Group] = []

    package init() {}

    /// True if no encoding of it suits all releases of Redis and Valkey (`ListpackForm`).
    package var dependsOnRelease: Bool { strings.withView { $0.contains { ListpackForm.differ(forLength: $0.count) } } }
}
