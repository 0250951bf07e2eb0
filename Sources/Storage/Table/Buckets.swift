import CTorcProcessor
import Glibc

/// The buckets of an open-addressing hash table with linear probing. A bucket is 0 (empty), 1 (its entry was
/// removed) or an entry: its address in the lower 48 bits, the upper 16 bits of its hash above.
///
/// Small ones are a block of the `Heap`, behind a word for its owner, and place an entry by those 16 bits alone. So they are made over
/// without a look at any entry, which is cheap enough to grow by a fifth at a time.
///
/// Invariants: `capacity` is a multiple of 8, and from `largeMin` on a power of two;
/// `base` has so many buckets; `used` of them are not empty, and
/// while entries are added at least one is empty, so that probing ends; addresses have no more than 48 bits, as on
/// every system that this runs on.
struct Buckets {
    static var largeMin: Int { 512 }
    private static let removed: UInt64 = 1
    private static let addressBits: UInt64 = 48
    /// From this size on the pages come from the system and go back to it one by one: neither to clear nor to free
    /// them takes long at once.
    private static let mappedBytesMin = 256 << 10
    private static let releasedBytes = 64 << 10

    private var base: UnsafeMutablePointer<UInt64>?
    let capacity: Int
    private(set) var used = 0

    init() {
        base = nil
        capacity = 0
    }

    init(capacity: Int, slot: UInt16, _ heap: inout Heap) {
        self.capacity = capacity
        let bytes = capacity * 8
        if capacity < Self.largeMin {
            let words = heap.allocate(8 + bytes).initializeMemory(as: UInt64.self, repeating: 0, count: 1 + capacity)
            words[0] = BlockOwner(bucketsOf: slot).bits
            base = words + 1
        } else if bytes >= Self.mappedBytesMin {
            base = Pages.map(bytes).bindMemory(to: UInt64.self, capacity: capacity)
        } else {
            base = calloc(capacity, 8)?.bindMemory(to: UInt64.self, capacity: capacity)
        }
        precondition(base != nil, "out of memory")
    }

    func takenBytes(_ heap: borrowing Heap) -> Int { isSmall && capacity > 0 ? heap.taken(by: 8 + bytes) : bytes }

    var isSmall: Bool { capacity < Self.largeMin }
    private var bytes: Int { capacity * 8 }
    private var isMapped: Bool { bytes >= Self.mappedBytesMin }

    /// Frees the buckets, not the entries.
    func free(_ heap: inout Heap) {
        guard let base else { return }
        if isSmall { return heap.free(base - 1, bytes: 8 + bytes) }
        if isMapped { Pages.unmap(base, bytes) } else { Glibc.free(base) }
    }

    mutating func follow(_ move: Heap.Move) {
        precondition(UnsafeMutableRawPointer(base) == move.from + 8, "buckets of nobody")
        base = (move.to + 8).bindMemory(to: UInt64.self, capacity: capacity)
    }

    /// Where the search for an entry begins.
    @inline(__always)
    private func home(_ hash: UInt64) -> Int {
        isSmall ? (Int(hash >> Self.addressBits) &* capacity) >> 16 : Int(truncatingIfNeeded: hash) & (capacity &- 1)
    }

    @inline(__always)
    private func next(_ index: Int) -> Int { index &+ 1 == capacity ? 0 : index &+ 1 }

    /// Buckets before `index` are not looked at any more.
    func release(before index: Int) {
        guard isMapped, index * 8 % Self.releasedBytes == 0, index > 0, let base else { return }
        madvise(base + (index - Self.releasedBytes / 8), Self.releasedBytes, MADV_DONTNEED)
    }

    static func entry(_ bucket: UInt64) -> TableEntry? {
        guard bucket > removed else { return nil }
        return UnsafeMutableRawPointer(bitPattern: UInt(bucket & ((1 << addressBits) - 1))).map(TableEntry.init(base:))
    }

    /// Another allocation of the same entry.
    static func bucket(_ entry: TableEntry, hash: UInt64) -> UInt64 {
        UInt64(UInt(bitPattern: entry.base)) | (hash >> addressBits) << addressBits
    }

    subscript(index: Int) -> TableEntry? {
        base.flatMap { Self.entry($0[index]) }
    }

    /// The bucket of that step of a walk over all: eight at a time, by strides of the golden ratio. Who empties them in their
    /// order, while entries come everywhere, leaves those ahead twice as full as the mean: one run that every look-up there passes.
    func scattered(_ step: Int) -> Int {
        if isSmall { return step }
        let stride = (capacity / 8 * 40_503) >> 16 | 1
        return ((step & ~7) &* stride | step & 7) & (capacity - 1)
    }

    /// Of buckets that are not empty.
    var longestRun: Int {
        UnsafeBufferPointer(start: base, count: capacity).split(separator: 0).map(\.count).max() ?? 0
    }

    /// Where the entry under `key` is.
    @inline(__always)
    func find(_ key: UnsafeRawBufferPointer, hash: UInt64) -> (index: Int, entry: TableEntry)? {
        guard let base else { return nil }
        var index = home(hash)
        while base[index] != 0 {
            if let entry = Self.entry(base[index], hash: hash), entry.hasKey(key) { return (index, entry) }
            index = next(index)
        }
        return nil
    }

    /// The same where buckets before `start` are not to be looked at, and the others may all be used.
    @inline(never)
    func find(_ key: UnsafeRawBufferPointer, hash: UInt64, from start: Int) -> (index: Int, entry: TableEntry)? {
        guard let base else { return nil }
        var index = home(hash)
        for _ in start..<capacity {
            if index < start { index = start }
            if base[index] == 0 { return nil }
            if let entry = Self.entry(base[index], hash: hash), entry.hasKey(key) { return (index, entry) }
            index = next(index)
        }
        return nil
    }

    /// That of the bucket, if it may be of that hash.
    @inline(__always)
    private static func entry(_ bucket: UInt64, hash: UInt64) -> TableEntry? {
        (bucket ^ hash) >> addressBits == 0 ? entry(bucket) : nil
    }

    func prefetch(hash: UInt64) {
        guard let base else { return }
        torc_prefetch(base + home(hash))
        torc_prefetch(base + home(hash) + 4)
    }

    /// The first that may be of that hash.
    func prefetchEntry(hash: UInt64) {
        guard let base else { return }
        var index = home(hash)
        while base[index] != 0 {
            if let entry = Self.entry(base[index], hash: hash) { return entry.prefetch() }
            index = next(index)
        }
    }

    /// Adds an entry under a key that is not there.
    @inline(__always)
    mutating func add(_ entry: TableEntry, hash: UInt64) {
        guard let base else { return }
        var index = home(hash)
        while base[index] > Self.removed { index = next(index) }
        if base[index] == 0 { used &+= 1 }
        base[index] = Self.bucket(entry, hash: hash)
    }

    /// - Precondition: these are small.
    mutating func addAll(of other: Buckets) {
        for bucket in UnsafeBufferPointer(start: other.base, count: other.capacity) {
            if let entry = Self.entry(bucket) { add(entry, hash: bucket) }
        }
    }

    func replace(at index: Int, by entry: TableEntry, hash: UInt64) {
        base?[index] = Self.bucket(entry, hash: hash)
    }

    /// The bucket before an empty one becomes empty too, and so do the removed ones before it.
    mutating func remove(at index: Int) {
        guard let base else { return }
        base[index] = Self.removed
        guard base[next(index)] == 0 else { return }
        var index = index
        while base[index] == Self.removed {
            base[index] = 0
            used -= 1
            index = (index == 0 ? capacity : index) - 1
        }
    }

    /// As `remove`, without a change to which buckets are empty.
    func mark(removedAt index: Int) { base?[index] = Self.removed }
}
