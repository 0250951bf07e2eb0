import CTorcProcessor
import CTorcXXHash
import Glibc
import TorcBase

/// The latest change of each record of one column family. A record that changes many times reaches RocksDB once, and one that is
/// added and deleted again never does.
///
/// It is a hash table over one block of memory, in which each record is a header, its key and its value. A change allocates nothing.
///
/// Invariant: records that no longer count take at most half of the block, or `garbageBytesMin`.
final class RecordChanges {
    typealias Bytes = UnsafeRawBufferPointer

    private enum State: UInt8 {
        case put
        /// Put under a key that RocksDB does not have.
        case added
        case deleted
        /// Added and deleted again, or moved to a larger place.
        case garbage
    }

    private struct Header {
        let keyBytes: UInt32
        var valueBytes: UInt32
        /// Of header, key and the space for the value; a multiple of 8.
        let size: UInt32
        var state: State
    }

    private typealias SortItem = (word: UInt64, offset: Int)

    private static let sortedBytesMax: Int = 64
    private static let headerBytes: Int = MemoryLayout<Header>.stride
    private static let garbageBytesMin: Int = 256 << 10
    private static let bucketsMin: Int = 1 << 10
    private static let offsetMask: UInt64 = (1 << 40) - 1

    private var block: GrowingBlock = GrowingBlock()
    private var end: Int = 0
    private var garbageBytes: Int = 0
    /// Open addressing: the upper bits of the hash, and the record's offset plus one; 0 is free. Only garbage has no bucket.
    private var buckets: [UInt64] = [UInt64](repeating: 0, count: bucketsMin)
    private var usedBuckets: Int = 0
    /// Random, so that no client can choose keys that collide.
    private let seed: UInt64 = UInt64.random(in: 0 ... .max)

    /// The memory of the records that count.
    var bytes: Int { end - garbageBytes }

    /// - Parameter isNew: true if RocksDB does not have the key, unless an earlier change here says otherwise.
    func put(_ key: Bytes, _ value: Bytes, isNew: Bool = false) {
        let (bucket, hash, offset) = find(key)
        guard let offset, header(offset).pointee.state != .garbage else {
            return add(key, value, isNew ? .added : .put, to: bucket, hash)
        }
        let header: UnsafeMutablePointer<Header> = header(offset)
        let state: State = header.pointee.state == .added ? .added : .put
        guard Self.headerBytes + key.count + value.count <= header.pointee.size else {
            discard(header)
            // A value that has grown once, such as a page, will grow again.
            return add(key, value, state, to: bucket, hash, spare: value.count / 8)
        }
        (header.pointee.state, header.pointee.valueBytes) = (state, UInt32(value.count))
        copy(value, to: UnsafeMutableRawPointer(header) + Self.headerBytes + key.count)
    }

    func delete(_ key: Bytes) {
        let (bucket, hash, offset) = find(key)
        guard let offset else { return add(key, Bytes(start: nil, count: 0), .deleted, to: bucket, hash) }
        switch header(offset).pointee.state {
        case .added: discard(header(offset))
        case .put: header(offset).pointee.state = .deleted
        case .deleted, .garbage: break
        }
    }

    /// Whether a put or a delete of `key` is waiting.
    func contains(_ key: Bytes) -> Bool { find(key).offset.map { header($0).pointee.state != .garbage } ?? false }

    /// The value that was put last, unless the key was deleted since. It is valid until the next change.
    subscript(key: Bytes) -> Bytes? { find(key).offset.flatMap(value(at:)) }

    /// Forgets all changes, but keeps the block: fresh pages cost more than filling them does.
    func removeAll() {
        (end, garbageBytes, usedBuckets) = (0, 0, 0)
        buckets = [UInt64](repeating: 0, count: Self.bucketsMin)
    }

    func releaseUnusedMemory() {
        if end == 0 { block = GrowingBlock() }
    }

    /// Forgets the changes of some keys.
    func removeAll(where isRemoved: (Bytes) -> Bool) {
        forEachOffset { if isRemoved(key(at: $0)) { discard(header($0)) } }
        compact()
    }

    /// Visits the changes in key order, in which RocksDB inserts them fastest. A nil value is a delete.
    func forEach<Failure>(_ body: (_ key: Bytes, _ value: Bytes?) throws(Failure) -> Void) throws(Failure) {
        var order: [SortItem] = []
        order.reserveCapacity(usedBuckets)
        forEachOffset { order.append((0, $0)) }
        order.withUnsafeMutableBufferPointer { sort($0, fromByte: 0) }
        for (_, offset) in order { try body(key(at: offset), value(at: offset)) }
    }

    /// Sorts records whose keys are equal before byte `start`, eight bytes at a time. Keys of one database begin alike, and to compare
    /// them where they lie would wait for memory at every step.
    private func sort(_ items: UnsafeMutableBufferPointer<SortItem>, fromByte start: Int) {
        var items: UnsafeMutableBufferPointer<SortItem> = items
        guard items.count > 8, start < Self.sortedBytesMax else {
            return items.sort { key(at: $0.offset).compared(to: key(at: $1.offset)) < 0 }
        }
        for index in items.indices {
            items[index].word = Self.prefix(of: Bytes(rebasing: key(at: items[index].offset).dropFirst(start)))
        }
        items.sort { $0.word < $1.word }
        var first: Int = 0
        for end in 1...items.count where end == items.count || items[end].word != items[first].word {
            if end - first > 1 { sort(UnsafeMutableBufferPointer(rebasing: items[first..<end]), fromByte: start + 8) }
            first = end
        }
    }

    // MARK: The table

    /// The first step of prefetching for a change of `key`.
    /// - Returns: the hash for `prefetchRecord`.
    func prefetchBucket(of key: Bytes) -> UInt64 {
        let hash: UInt64 = hash(key)
        buckets.withUnsafeBytes { torc_prefetch($0.baseAddress?.advanced(by: 8 * firstBucket(for: hash))) }
        return hash
    }

    func prefetchRecord(hash: UInt64) {
        let word: UInt64 = buckets[firstBucket(for: hash)]
        guard word != 0, (word ^ hash) & ~Self.offsetMask == 0 else { return }
        let record: UnsafeMutableRawPointer = address(Int(word & Self.offsetMask) - 1)
        for line in 0..<4 { torc_prefetch(record + 64 * line) }
    }

    private func hash(_ key: Bytes) -> UInt64 { torc_xxh3(key.baseAddress, key.count, seed) }

    private func firstBucket(for hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (buckets.count - 1) }

    private func find(_ key: Bytes) -> (bucket: Int, hash: UInt64, offset: Int?) {
        let hash: UInt64 = hash(key)
        let mask: Int = buckets.count - 1
        var bucket: Int = firstBucket(for: hash)
        while case let word = buckets[bucket], word != 0 {
            let offset: Int = Int(word & Self.offsetMask) - 1
            if (word ^ hash) & ~Self.offsetMask == 0, self.key(at: offset).isSame(as: key) {
                return (bucket, hash, offset)
            }
            bucket = (bucket + 1) & mask
        }
        return (bucket, hash, nil)
    }

    private func add(_ key: Bytes, _ value: Bytes, _ state: State, to bucket: Int, _ hash: UInt64, spare: Int = 0) {
        let size: Int = (Self.headerBytes + key.count + value.count + spare + 7) & ~7
        if end + size > block.capacity { block.grow(to: end + size, keeping: end) }
        let header: Header = Header(
            keyBytes: UInt32(key.count), valueBytes: UInt32(value.count), size: UInt32(size), state: state)
        address(end).initializeMemory(as: Header.self, to: header)
        copy(key, to: address(end) + Self.headerBytes)
        copy(value, to: address(end) + Self.headerBytes + key.count)
        if buckets[bucket] == 0 { usedBuckets += 1 }
        buckets[bucket] = hash & ~Self.offsetMask | UInt64(end + 1)
        end += size
        if usedBuckets > buckets.count / 4 * 3 || garbageBytes > max(bytes, Self.garbageBytesMin) { compact() }
    }

    private func discard(_ header: UnsafeMutablePointer<Header>) {
        header.pointee.state = .garbage
        garbageBytes += Int(header.pointee.size)
    }

    /// Closes the gaps that garbage has left, and builds buckets of which at most a third are used.
    private func compact() {
        var (newEnd, count): (Int, Int) = (0, 0)
        forEachOffset { offset in
            let size: Int = Int(header(offset).pointee.size)
            if newEnd != offset { memmove(address(newEnd), address(offset), size) }
            newEnd += size
            count += 1
        }
        (end, garbageBytes, usedBuckets) = (newEnd, 0, count)
        var bucketCount: Int = buckets.count
        while bucketCount < 3 * count { bucketCount *= 2 }
        buckets = [UInt64](repeating: 0, count: bucketCount)
        forEachOffset { offset in
            let (bucket, hash, _) = find(key(at: offset))
            buckets[bucket] = hash & ~Self.offsetMask | UInt64(offset + 1)
        }
    }

    // MARK: The memory

    /// Of the records that are not garbage. `body` may overwrite the record that it is given.
    private func forEachOffset(_ body: (Int) -> Void) {
        var offset: Int = 0
        while offset < end {
            let header: Header = header(offset).pointee
            if header.state != .garbage { body(offset) }
            offset += Int(header.size)
        }
    }

    private func address(_ offset: Int) -> UnsafeMutableRawPointer {
        guard let start = block.start else { preconditionFailure("a record has no memory") }
        return start + offset
    }

    private func header(_ offset: Int) -> UnsafeMutablePointer<Header> { address(offset).assumingMemoryBound(to: Header.self) }

    private func key(at offset: Int) -> Bytes {
        Bytes(start: address(offset) + Self.headerBytes, count: Int(header(offset).pointee.keyBytes))
    }

    private func value(at offset: Int) -> Bytes? {
        let header: Header = header(offset).pointee
        guard header.state == .put || header.state == .added else { return nil }
        return Bytes(start: address(offset) + Self.headerBytes + Int(header.keyBytes), count: Int(header.valueBytes))
    }

    private func copy(_ bytes: Bytes, to target: UnsafeMutableRawPointer) {
        if let start = bytes.baseAddress { target.copyMemory(from: start, byteCount: bytes.count) }
    }

    /// Ascends with the first eight bytes of the key.
    private static func prefix(of key: Bytes) -> UInt64 {
        var first: UInt64 = 0
        withUnsafeMutableBytes(of: &first) { $0.copyMemory(from: Bytes(rebasing: key.prefix(8))) }
        return first.bigEndian
    }
}
