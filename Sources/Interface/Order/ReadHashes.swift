import TorcModel

/// The hashes of what a connection's open reads touch, each with its read's sequence.
///
/// They lie in a ring buffer, and each links to the previous one in its bucket. Nothing is ever removed: a search ends at the first
/// item of an answered read, and later items overwrite those. So the ring grows only with the number of open reads.
struct ReadHashes {
    private struct Item {
        var hash: UInt64 = 0
        /// The sequence after its read's.
        var end: UInt64 = 0
        /// The number of the previous item in its bucket.
        var previous: Int = 0
    }

    static var countMax: Int { 8_192 }

    /// Indexed by the low bits of an item's number.
    private var items: [Item] = []
    /// The number of the latest item, indexed by the low bits of its hash.
    private var buckets: [Int] = []
    private var nextNumber: Int = 0

    /// - Parameter open: the sequences of the open requests before the read. Its own comes next.
    /// - Returns: false if the ring is full.
    mutating func insert(_ hash: UInt64, behind open: Range<UInt64>) -> Bool {
        if items.isEmpty || items[index(nextNumber)].end > open.lowerBound {
            guard items.count < Self.countMax else { return false }
            grow()
        }
        append(hash, end: open.upperBound + 1)
        return true
    }

    func contains(_ hash: UInt64, among open: Range<UInt64>) -> Bool {
        guard !items.isEmpty else { return false }
        var number: Int = buckets[index(hash)]
        while number >= nextNumber - items.count, case let item = items[index(number)], item.end > open.lowerBound {
            if item.hash == hash, item.end <= open.upperBound { return true }
            number = item.previous
        }
        return false
    }

    @inline(__always)
    private func index(_ value: some FixedWidthInteger) -> Int { Int(truncatingIfNeeded: value) & (items.count &- 1) }

    @inline(__always)
    private mutating func append(_ hash: UInt64, end: UInt64) {
        let (place, bucket): (Int, Int) = (index(nextNumber), index(hash))
        items[place] = Item(hash: hash, end: end, previous: buckets[bucket])
        buckets[bucket] = nextNumber
        nextNumber += 1
    }

    @inline(never)
    private mutating func grow() {
        let old: [Item] = (nextNumber - items.count..<nextNumber).map { items[index($0)] }
        let count: Int = max(4, 2 * old.count)
        (items, buckets, nextNumber) = (Array(repeating: Item(), count: count), Array(repeating: 0, count: count), count)
        for item in old where item.end > 0 { append(item.hash, end: item.end) }
    }
}
