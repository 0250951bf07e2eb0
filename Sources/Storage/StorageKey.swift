import TorcModel
import TorcStore

/// The keys of records on disk (docs/design/storage.md). Numbers are big endian, so that bytewise order is the
/// order of slots and versions and each slot is one range. What is here is on disk: do not change it.
enum StorageKey {
    /// The only keyspace so far.
    private static let keyspace: UInt8 = 0
    /// Up to format 8, an index of expiries had this in the place of a keyspace.
    private static let expiries: UInt8 = 0xFF
    /// The meta record that holds the format of the data.
    static let format: [UInt8] = [0]

    /// The record of a family, behind all others, that says up to which batch of the log it is.
    static let position: [UInt8] = [0xFF]

    private enum Tag: UInt8 {
        // 0 is `format`.
        case ring = 1
        case slot = 2
        case progress = 3
        /// One remembered request: in the log, and in a database up to format 8.
        case request = 4
        case requests = 5
        case tally = 6
    }

    static func data(_ slot: Slot, _ key: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(dataPrefixBytes + key.count)
        bytes.append(bigEndian: slot.rawValue)
        bytes.append(keyspace)
        bytes.append(contentsOf: key)
        return bytes
    }

    /// As `data`, without an allocation.
    static func withData<Result>(_ slot: Slot, _ name: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) -> Result)
        -> Result
    {
        withUnsafeTemporaryAllocation(byteCount: dataPrefixBytes + name.count, alignment: 1) { key in
            if let start = key.baseAddress { writeDataPrefix(of: slot, to: start) }
            UnsafeMutableRawBufferPointer(rebasing: key[dataPrefixBytes...]).copyMemory(from: name)
            return body(UnsafeRawBufferPointer(key))
        }
    }

    /// How many bytes stand before the user's key in a data key.
    static let dataPrefixBytes = 3

    /// - Parameter start: there is room for `dataPrefixBytes`.
    static func writeDataPrefix(of slot: Slot, to start: UnsafeMutableRawPointer) {
        start.storeBytes(of: slot.rawValue.bigEndian, as: UInt16.self)
        start.storeBytes(of: keyspace, toByteOffset: 2, as: UInt8.self)
    }

    /// Where the data keys of `slot` end.
    static func dataEnd(of slot: Slot) -> [UInt8] { range(of: slot).from + [keyspace + 1] }

    /// Whether a key of the data is that of an entry.
    static func isEntry(_ key: UnsafeRawBufferPointer) -> Bool { key.count >= dataPrefixBytes && key[2] == keyspace }

    static func isExpiry(_ key: UnsafeRawBufferPointer) -> Bool { key.count >= dataPrefixBytes && key[2] == expiries }

    /// A record of the `ExpiryIndex`: slot, expiry, key.
    static func expiry(_ time: Timestamp, of key: UnsafeRawBufferPointer, in slot: Slot) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(expiryPrefixBytes + key.count)
        bytes.append(bigEndian: slot.rawValue)
        bytes.append(bigEndian: time.milliseconds)
        bytes.append(contentsOf: key)
        return bytes
    }

    private static let expiryPrefixBytes: Int = 10

    static func expiry(_ key: UnsafeRawBufferPointer) -> Expiry? {
        guard key.count >= expiryPrefixBytes else { return nil }
        let time: Timestamp = Timestamp(milliseconds: key.loadUnaligned(fromByteOffset: 2, as: UInt64.self).bigEndian)
        return Expiry(at: time, key: Array(key.dropFirst(expiryPrefixBytes)))
    }

    static func log(_ slot: Slot, _ version: Version) -> [UInt8] { ShortKey(log: slot, version).withBytes { Array($0) } }

    /// A key of the families `log` and `meta`, which needs no allocation.
    struct ShortKey {
        private var words: (UInt64, UInt64) = (0, 0)
        private var count: Int = 0

        init(log slot: Slot, _ version: Version) {
            append(slot.rawValue)
            append(version.rawValue)
        }

        init(_ key: MetaKey) {
            switch key {
            case .ring: append(Tag.ring.rawValue)
            case .shard(let shard):
                append(Tag.slot.rawValue)
                append(shard.rawValue)
            case .progress(let shard):
                append(Tag.progress.rawValue)
                append(shard.rawValue)
            case .tally(let slot):
                append(Tag.tally.rawValue)
                append(slot.rawValue)
            case .request(let shard, let version):
                append(Tag.request.rawValue)
                append(shard.rawValue)
                append(version.rawValue)
            }
        }

        @inline(__always)
        func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
            withUnsafeBytes(of: words) { body(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
        }

        @inline(__always)
        private mutating func append<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number) {
            withUnsafeMutableBytes(of: &words) { [count] in
                $0.storeBytes(of: number.bigEndian, toByteOffset: count, as: Number.self)
            }
            count += MemoryLayout<Number>.size
        }
    }

    /// Where the records of `slot` begin and end, in the data as in the logs.
    static func range(of slot: Slot) -> (from: [UInt8], to: [UInt8]) {
        var from: [UInt8] = []
        var to: [UInt8] = []
        from.append(bigEndian: slot.rawValue)
        to.append(bigEndian: slot.rawValue + 1)
        return (from, to)
    }

    /// The slot of a data or log key; nil when it is none.
    static func slot(of key: [UInt8]) -> Slot? { key.withUnsafeBytes { slot(of: $0) } }

    static func slot(of key: UnsafeRawBufferPointer) -> Slot? {
        key.count < 2 ? nil : Slot(Int(key[0]) << 8 | Int(key[1]))
    }

    static func meta(_ key: MetaKey) -> [UInt8] { ShortKey(key).withBytes { Array($0) } }

    /// The key of the slot's `RequestRecord`.
    static func requests(of slot: Slot) -> [UInt8] { [Tag.requests.rawValue] + range(of: slot).from }

    /// The slot whose `RequestRecord` has this key; nil if it is another key.
    static func slot(ofRequests key: [UInt8]) -> Slot? {
        key.count == 3 && key[0] == Tag.requests.rawValue ? slot(of: Array(key[1...])) : nil
    }

    /// The range of the keys of `MetaKey.tally`.
    static let tallies: (from: [UInt8], to: [UInt8]) = ([Tag.tally.rawValue], [Tag.tally.rawValue + 1])

    /// The range of the keys of `MetaKey.request`.
    static let singleRequests: (from: [UInt8], to: [UInt8]) = ([Tag.request.rawValue], [Tag.request.rawValue + 1])

    /// The slot and version in a key of `MetaKey.request`; nil if it is another key.
    static func request(_ key: UnsafeRawBufferPointer) -> (Slot, Version)? {
        guard key.count == 11, key[0] == Tag.request.rawValue, let slot = Slot(Int(key[1]) << 8 | Int(key[2])) else { return nil }
        return (slot, Version(rawValue: key.loadUnaligned(fromByteOffset: 3, as: UInt64.self).bigEndian))
    }

    /// The meta key that `bytes` are; nil when they are none, or stand for remembered requests.
    static func metaKey(_ bytes: [UInt8]) -> MetaKey? {
        guard let first = bytes.first, let tag = Tag(rawValue: first) else { return nil }
        let rest = Array(bytes.dropFirst())
        switch tag {
        case .ring:
            return rest.isEmpty ? .ring : nil
        case .slot:
            return rest.count == 2 ? slot(of: rest).map { .shard(ShardID(startingAt: $0)) } : nil
        case .progress:
            return rest.count == 2 ? slot(of: rest).map { .progress(ShardID(startingAt: $0)) } : nil
        case .tally:
            return rest.count == 2 ? slot(of: rest).map(MetaKey.tally) : nil
        case .request, .requests:
            return nil
        }
    }
}

extension [UInt8] {
    fileprivate mutating func append(bigEndian value: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: value.bigEndian) { append(contentsOf: $0) }
    }
}
