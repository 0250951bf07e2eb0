/// A number below `Slot.count`.
package protocol SmallID: Sendable {
    init?(_ index: Int)
    var index: Int { get }
}

/// Shared, so that an empty set allocates nothing.
package let emptyIDSetWords: [UInt64] = [UInt64](repeating: 0, count: Slot.count / 64)

/// A bit set, iterated in ascending order.
package struct IDSet<Element: SmallID>: Sendable, Hashable {
    /// A bit for each id, the first in the lowest.
    package private(set) var words = emptyIDSetWords
    package private(set) var count = 0

    package init() {}

    package init(_ ids: some Sequence<Element>) { for id in ids { insert(id) } }

    /// Nil: these are not as many bits as there are ids.
    package init?(words: [UInt64]) {
        guard words.count == emptyIDSetWords.count else { return nil }
        self.words = words
        count = words.reduce(0) { $0 + $1.nonzeroBitCount }
    }

    /// The same numbers, as ids of another kind.
    init(sameNumbersAs other: IDSet<some SmallID>) { (words, count) = (other.words, other.count) }

    package var isEmpty: Bool { count == 0 }

    @inline(__always)
    package func contains(_ id: Element) -> Bool {
        words[id.index >> 6] & (1 << UInt64(id.index & 63)) != 0
    }

    @inline(__always)
    package mutating func insert(_ id: Element) { if !contains(id) { add(id) } }

    private mutating func add(_ id: Element) {
        words[id.index >> 6] |= 1 << UInt64(id.index & 63)
        count += 1
    }

    package mutating func remove(_ id: Element) {
        guard contains(id) else { return }
        words[id.index >> 6] &= ~(1 << UInt64(id.index & 63))
        count -= 1
    }

    /// All other ids.
    package var complement: IDSet { IDSet(words: words.map(~)) ?? IDSet() }

    package mutating func formUnion(_ other: IDSet) {
        for index in words.indices { words[index] |= other.words[index] }
        count = words.reduce(0) { $0 + $1.nonzeroBitCount }
    }

    package func intersection(_ other: IDSet) -> IDSet { IDSet(words: zip(words, other.words).map(&)) ?? IDSet() }

    package func isSubset(of other: IDSet) -> Bool { zip(words, other.words).allSatisfy { $0 & ~$1 == 0 } }

    /// The lowest id whose index is at least `start`.
    package func first(from start: Int) -> Element? {
        var index: Int = start >> 6
        guard count > 0, index < words.count else { return nil }
        var word: UInt64 = words[index] & (.max << UInt64(start & 63))
        while word == 0 {
            index += 1
            guard index < words.count else { return nil }
            word = words[index]
        }
        return Element(index << 6 | word.trailingZeroBitCount)
    }

    package mutating func removeFirst() -> Element? {
        guard count > 0, let first = first(where: { _ in true }) else { return nil }
        remove(first)
        return first
    }

    /// The first that is in `preferred` as well, else the first.
    package mutating func removeFirst(preferring preferred: IDSet) -> Element? {
        guard !preferred.isEmpty, let index = words.indices.first(where: { words[$0] & preferred.words[$0] != 0 }),
            let id = Element(index << 6 | (words[index] & preferred.words[index]).trailingZeroBitCount)
        else { return removeFirst() }
        remove(id)
        return id
    }

    /// Empties the set and returns what was in it.
    package mutating func take() -> IDSet {
        guard count > 0 else { return IDSet() }
        defer { self = IDSet() }
        return self
    }
}

extension IDSet: Sequence {
    package struct Iterator: IteratorProtocol {
        fileprivate let words: [UInt64]
        fileprivate var word: UInt64
        fileprivate var index = 0
        /// How many have still to come.
        fileprivate var left: Int

        package mutating func next() -> Element? {
            guard left > 0 else { return nil }
            left -= 1
            while word == 0 {
                index += 1
                guard index < words.count else { return nil }
                word = words[index]
            }
            let bit = word.trailingZeroBitCount
            word &= word - 1
            return Element(index << 6 | bit)
        }
    }

    package func makeIterator() -> Iterator { Iterator(words: words, word: words[0], left: count) }
}

package typealias SlotSet = IDSet<Slot>
package typealias ShardSet = IDSet<ShardID>
