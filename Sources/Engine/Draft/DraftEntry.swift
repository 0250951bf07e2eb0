import TorcBase
import TorcModel

/// What is under a name in a `Draft`, as it is at each moment. Valid until that begins anew.
package struct DraftEntry: Equatable {
    package enum Kind: UInt8 {
        /// The slot has not been asked: no entry that `Draft.entry` gives is.
        case unread
        /// Or it has expired.
        case nothing
        /// A string, or a page.
        case plain
        case collection
    }

    /// What can be taken back.
    @usableFromInline struct State {
        @usableFromInline var start: UnsafeMutableRawPointer?
        @usableFromInline var count = 0
        /// 0: the bytes are not the draft's own.
        var capacity = 0
        /// The place of its `Content` among those that the draft keeps; -1: it has none.
        var shared = -1
        @usableFromInline var expiry: Timestamp?
        @usableFromInline var kind = Kind.unread
        var isChanged = false
        /// True if it has changed, and only quietly (`Draft.beginQuietChanges`).
        var isQuiet: Bool = false
    }

    @usableFromInline struct Cell {
        @usableFromInline let name: UnsafeRawBufferPointer
        @usableFromInline let slot: Slot
        let hash: UInt64
        /// The one that was asked for next.
        var next: DraftEntry?
        @usableFromInline var state = State()
        /// The last mark behind which its state was saved.
        var savedAt = -1
        // Of what the slot has.
        var version = Version.zero
        var timestamp = Timestamp(milliseconds: 0)
        /// The stored value, if it is long enough to be patched. Also of what has expired.
        var base: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
        /// Also of what has expired.
        var pagesBefore: CollectionID?
        var wasRead = false
        /// True once the draft has removed what it had written here.
        var wasOwnRemoved: Bool = false
        /// True if the slot's entry has expired, and no event has said so yet.
        var owesExpiredEvent: Bool = false
        /// Also of what has expired: the time of its `FieldTimer` in milliseconds, or 0 if it has none.
        var timerBefore: UInt64 = 0
    }

    @usableFromInline let cell: UnsafeMutablePointer<Cell>

    @inlinable package var name: UnsafeRawBufferPointer { cell.pointee.name }
    @inlinable package var slot: Slot { cell.pointee.slot }
    @inlinable package var kind: Kind { cell.pointee.state.kind }
    @inlinable package var isThere: Bool { kind != .nothing }
    @inlinable package var expiry: Timestamp? { cell.pointee.state.expiry }

    /// They may be read until the draft begins anew, but show the value only until it is changed.
    @inlinable package var bytes: UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(start: cell.pointee.state.start, count: cell.pointee.state.count)
    }

    @inlinable package var head: CollectionHead? { kind == .collection ? CollectionHead(bytes) : nil }

    @inlinable package var isPagedString: Bool { kind == .collection && CollectionHead.isString(bytes) }

    /// True for a collection other than a paged string.
    @inlinable package var isOfOtherType: Bool { kind == .collection && !CollectionHead.isString(bytes) }

    /// The length of a string, paged or not. For a damaged head it is at most one above the limit.
    @inlinable package var stringCount: Int { isPagedString ? pagedCount : bytes.count }

    @usableFromInline var pagedCount: Int { Int(min(head?.pageBytes ?? 0, UInt64(Limits.valueBytesMax + 1))) }

    /// When the first field of a hash expires; nil if none does.
    @inlinable package var fieldExpiry: Timestamp? { kind == .collection ? CollectionHead.fieldExpiry(in: bytes) : nil }

    /// Nil unless it is a key.
    package var database: Database? { Database(of: name, in: slot) }

    @inlinable package static func == (left: DraftEntry, right: DraftEntry) -> Bool { left.cell == right.cell }
}
