import TorcBase
import TorcRedis

/// A counted B+ tree of keys with values, whose root lies in a head and whose other nodes are pages (docs/design/collections.md).
/// Its user keeps it either in the bytewise order of distinct keys (`find`, `set`), or in an order of its own (`place(at:)`).
///
/// Invariants:
/// - No page is empty. A child is one level below its parent, which knows its total. Both are checked on every way down.
/// - In the order of keys, a child's keys are not below its separator, and those of earlier children are. The first separator of a node
///   means nothing. One of `Item.keyStartBytes` may have been cut: for keys that begin with it the child's first key decides.
/// - Every change edits the head.
///
/// Bytes that it gives out show what they should until the collection is changed: `Context.joined` makes a copy.
struct Tree {
    let head: Head
    /// Among the roots of the head.
    let number: Int

    @inline(__always) var context: Context { head.context }

    var root: Node {
        @inline(__always) get throws(RedisFault) {
            var rest = head.entry.bytes.behind(head.rootsOffset)
            for _ in 0..<number { rest = rest.behind(try Node(rest).size) }
            return try Node(rest)
        }
    }

    var count: Int { get throws(RedisFault) { try root.total } }

    @inline(__always)
    func key(of item: Item) throws(RedisFault) -> Bytes {
        guard let overflow = item.keyOverflow else { return item.keyStart }
        return context.joined(item.keyStart, try head.read(overflow))
    }

    @inline(__always)
    func value(of item: Item) throws(RedisFault) -> Bytes {
        guard let overflow = item.valueOverflow else { return item.shortValue }
        return try head.read(overflow)
    }

    /// Goes to the start of the child that the place is at.
    func descend(_ place: inout Place) throws(RedisFault) {
        let child = try place.node.child(place.index)
        let page = try head.page(child.page)
        if _slowPath(!page.isThere) { try readAhead(around: place) }
        let node = try Node(page.bytes)
        guard node.level == place.node.level &- 1, node.total == child.total, node.count > 0 else { throw .damaged }
        let parent = head.room(MemoryLayout<Place>.size).initializeMemory(as: Place.self, to: place)
        place = Place(entry: page, node: node, parent: parent)
    }

    // MARK: By rank

    /// - Parameter rank: up to `count`, which is behind the last item.
    @inline(__always)
    func place(at rank: Int) throws(RedisFault) -> Place { try place(at: rank, below: root) }

    @inline(__always)
    func place(at rank: Int, below root: Node) throws(RedisFault) -> Place {
        var place = Place(entry: head.entry, node: root)
        let index = root.isLeaf ? rank : try descend(&place, toRank: rank)
        guard index >= 0, index <= place.node.count else { throw .damaged }
        (place.index, place.isFound) = (index, index < place.node.count)
        return place
    }

    /// - Returns: the rank within the leaf.
    private func descend(_ place: inout Place, toRank rank: Int) throws(RedisFault) -> Int {
        var rank = rank
        while !place.node.isLeaf {
            let node = place.node
            if rank < node.total / 2 {
                while case let total = try node.child(place.index).total, rank >= total {
                    rank &-= total
                    place.index &+= 1
                }
            } else {
                (place.index, rank) = (node.count, rank &- node.total)
                repeat {
                    place.index &-= 1
                    rank &+= try node.child(place.index).total
                } while rank < 0
            }
            try descend(&place)
        }
        return rank
    }

    func item(at rank: Int) throws(RedisFault) -> Item { try place(at: rank).item }

    /// From that rank on; it gives nothing where there is no such rank.
    @inline(__always)
    func cursor(at rank: Int = 0, reversed: Bool = false) throws(RedisFault) -> Cursor {
        try Cursor(self, at: rank, reversed: reversed)
    }

    // MARK: By key

    /// Where the key is, or belongs.
    func find(_ key: Bytes) throws(RedisFault) -> Place {
        var place = Place(entry: head.entry, node: try root)
        while !place.node.isLeaf {
            guard place.node.count > 0 else { throw .damaged }
            let inner = place
            let behind = try (1..<inner.node.count).partition { index throws(RedisFault) in
                let separator = try inner.node.child(index).separator
                if _slowPath(separator.count == Item.keyStartBytes), separator.isSame(as: key.cut(to: separator.count)) {
                    return try order(of: firstItem(below: index, of: inner), to: key) <= 0
                }
                return separator.order(to: key) <= 0
            }
            place.index = behind &- 1
            try descend(&place)
        }
        let leaf = place.node
        var isFound = false
        place.index = try (0..<leaf.count).partition { index throws(RedisFault) in
            let order = try order(of: leaf.item(index), to: key)
            if order == 0 { isFound = true }
            return order < 0
        }
        place.isFound = isFound
        return place
    }

    /// How many keys are below it.
    func rank(of key: Bytes) throws(RedisFault) -> Int { try find(key).rank }

    func value(for key: Bytes) throws(RedisFault) -> Bytes? {
        let place = try find(key)
        return place.isFound ? try value(of: place.item) : nil
    }

    @inline(__always)
    private func order(of item: Item, to key: Bytes) throws(RedisFault) -> Int {
        guard let overflow = item.keyOverflow else { return item.keyStart.order(to: key) }
        let order = item.keyStart.order(to: key.cut(to: item.keyStart.count))
        return order != 0 ? order : try head.read(overflow).order(to: key.behind(item.keyStart.count))
    }

    private func firstItem(below index: Int, of inner: Place) throws(RedisFault) -> Item {
        var place = inner
        place.index = index
        while !place.node.isLeaf { try descend(&place) }
        return try place.item
    }

    /// Looks at every item for one whose key, behind its first bytes, is that short word; ends behind the last.
    func search(_ word: Bytes, behind skipped: Int = 0) throws(RedisFault) -> Place {
        var place = try place(at: 0)
        let (length, last) = (word.count &+ skipped, word.last)
        while true {
            let leaf = place.node
            for index in 0..<leaf.count {
                let key = try leaf.item(index).keyStart
                guard key.count == length, last == nil || key[length &- 1] == last, key.behind(skipped).isSame(as: word) else {
                    continue
                }
                (place.index, place.isFound) = (index, true)
                return place
            }
            (place.index, place.isFound) = (leaf.count, false)
            guard place.parent != nil, try move(&place, by: 1) else { return place }
        }
    }

    /// To the nearest item of the next (1) or previous (-1) node of its level, if there is one.
    func move(_ place: inout Place, by step: Int) throws(RedisFault) -> Bool {
        guard var above = place.parent?.pointee else { return false }
        above.index += step
        if above.index < 0 || above.index >= above.node.count {
            guard try move(&above, by: step) else { return false }
        }
        try descend(&above)
        place = above
        if step < 0 { place.index = place.node.count - 1 }
        try context.spend(place.node.count)
        return true
    }
}
