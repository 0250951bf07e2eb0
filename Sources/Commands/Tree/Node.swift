import TorcBase
import TorcRedis

/// A view of a page of a tree, or of a root in a head. It is on disk: do not change it.
///
///     2       level in the highest 4 bits (0: a leaf), count of items in the others
///     4       inner nodes only: how many items the leaves below it have
///     2 each  where each item ends, from the start of the first
///             the items: of a leaf `Item`s; of an inner node a separator, then page and total of a child, 4 bytes each
///
/// Invariant: whatever the bytes are or become, nothing outside the `size` that it was made with is read.
struct Node {
    static var countMax: Int { 0xFFF }
    static var levelMax: Int { 15 }
    static var emptySize: Int { 2 }
    static var childBytes: Int { 8 }

    let ends: UnsafeRawPointer
    let level: Int
    let count: Int
    let itemBytes: Int

    /// The one that the bytes begin with.
    @inline(__always)
    init(_ bytes: Bytes) throws(RedisFault) {
        guard bytes.count >= Self.emptySize, let start = bytes.baseAddress else { throw .damaged }
        let word = start.number(UInt16.self)
        (level, count) = (word >> 12, word & Self.countMax)
        let header = Self.headerBytes(at: level)
        guard header &+ 2 &* count <= bytes.count else { throw .damaged }
        ends = start + header
        itemBytes = count == 0 ? 0 : (ends + (2 &* count &- 2)).number(UInt16.self)
        guard size <= bytes.count else { throw .damaged }
    }

    @inline(__always) static func headerBytes(at level: Int) -> Int { level == 0 ? 2 : 6 }

    @inline(__always) var isLeaf: Bool { level == 0 }
    @inline(__always) var items: UnsafeRawPointer { ends + 2 &* count }
    @inline(__always) var size: Int { Self.headerBytes(at: level) &+ 2 &* count &+ itemBytes }
    @inline(__always) var bytes: Bytes { Bytes(start: ends - Self.headerBytes(at: level), count: size) }
    @inline(__always) var total: Int { isLeaf ? count : (ends - 4).number(UInt32.self) }

    /// Where an item begins, unchecked.
    @inline(__always)
    private func offset(_ index: Int) -> Int { index == 0 ? 0 : (ends + (2 &* index &- 2)).number(UInt16.self) }

    @inline(__always)
    func run(from first: Int, to end: Int) throws(RedisFault) -> Run {
        guard first >= 0, first <= end, end <= count else { throw .damaged }
        let (low, high) = (offset(first), offset(end))
        guard low <= high, high <= itemBytes else { throw .damaged }
        return Run(ends: ends + 2 &* first, count: end &- first, offset: low, items: items + low, itemBytes: high &- low)
    }

    @inline(__always)
    func item(_ index: Int) throws(RedisFault) -> Item {
        let run = try run(from: index, to: index &+ 1)
        return try Item(at: run.items, size: run.itemBytes)
    }

    @inline(__always)
    func child(_ index: Int) throws(RedisFault) -> Child {
        let run = try run(from: index, to: index &+ 1)
        guard run.itemBytes >= Self.childBytes else { throw .damaged }
        let end = run.items + run.itemBytes
        return Child(
            separator: Bytes(start: run.items, count: run.itemBytes &- Self.childBytes), page: (end - 8).number(UInt32.self),
            total: (end - 4).number(UInt32.self))
    }

    /// Of the leaves' items, how many come before that index.
    func total(before index: Int) throws(RedisFault) -> Int {
        if isLeaf { return index }
        var sum = 0
        for index in 0..<index { sum &+= try child(index).total }
        return sum
    }

    /// How many items from the start take at least so many bytes, or all.
    func count(filling bytes: Int) -> Int {
        (0..<count).partition { offset($0) &+ 2 &* $0 < bytes }
    }

    struct Child {
        var separator: Bytes
        var page: Int
        var total: Int
    }

    /// Neighbouring items, to be copied into a node.
    struct Run {
        let ends: UnsafeRawPointer
        let count: Int
        /// What the ends count from lies so far before `items`.
        let offset: Int
        let items: UnsafeRawPointer
        let itemBytes: Int

        /// Of one item, in scratch memory.
        @inline(__always)
        static func one(of size: Int, for head: Head, _ write: (UnsafeMutableRawPointer) -> Void) -> Run {
            let start = head.room(2 &+ size)
            start.setNumber(size, UInt16.self)
            write(start + 2)
            return Run(ends: start, count: 1, offset: 0, items: start + 2, itemBytes: size)
        }
    }
}
