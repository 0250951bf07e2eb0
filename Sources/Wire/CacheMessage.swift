import TorcBase
import TorcModel

/// What nodes tell each other so that they evict well. All of it is advice: a lost message costs hit rate or memory for a moment, and
/// never a key that may not be evicted.
package enum CacheMessage: Equatable, Sendable {
    /// The sender's part of each pool that is spread over several leaders.
    case usage([PoolUsage])
    case accesses([KeyAccess])
    /// Asks for all accesses that the receiver knows in these slots.
    case accessRequest([Slot])
}

/// What the slots that one node leads take of a `maxmemory`.
package struct PoolUsage: Equatable, Sendable {
    /// The database whose own bound it is, or nil for the ring's.
    package let database: UInt8?
    package var bytes: UInt64 = 0
    /// The part of `bytes` in databases that have keys to evict.
    package var evictableBytes: UInt64 = 0
    /// The longest idle time in a sample of those keys.
    package var idleMilliseconds: UInt64 = 0

    package init(database: UInt8?) { self.database = database }
}

/// When a key was last used, and how often. The key is named by a hash.
package struct KeyAccess: Equatable, Sendable {
    package let slot: Slot
    /// Eight bits of the hash.
    package let part: UInt8
    /// The bits of Cluster's `AccessRecord`.
    package let record: UInt64

    package init(slot: Slot, part: UInt8, record: UInt64) {
        self.slot = slot
        self.part = part
        self.record = record
    }
}

extension CacheMessage: WireFormat {
    // The numbers are on the wire: do not change them.
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .usage(let pools):
            writer.write(UInt8(1))
            writer.write(pools)
        case .accesses(let accesses):
            writer.write(UInt8(2))
            writer.write(accesses)
        case .accessRequest(let slots):
            writer.write(UInt8(3))
            writer.write(slots)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .usage(try reader.readArray(elementBytesMin: 26))
        case 2: self = .accesses(try reader.readArray(elementBytesMin: 11))
        case 3: self = .accessRequest(try reader.readArray(elementBytesMin: 2))
        default: throw .invalid("cache message")
        }
    }
}

extension PoolUsage: WireFormat {
    /// Sums over all nodes stay far from an overflow.
    private static let numberMax: UInt64 = 1 << 48

    package func write(to writer: inout ByteWriter) {
        writer.write(database != nil)
        writer.write(database ?? 0)
        for number in [bytes, evictableBytes, idleMilliseconds] { writer.write(number) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let isOfDatabase: Bool = try reader.readBool()
        let number: UInt8 = try reader.readUInt8()
        database = isOfDatabase ? number : nil
        bytes = try reader.readUInt64()
        evictableBytes = try reader.readUInt64()
        idleMilliseconds = try reader.readUInt64()
        guard bytes <= Self.numberMax, evictableBytes <= bytes else { throw .invalid("usage") }
    }
}

extension KeyAccess: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(slot)
        writer.write(part)
        writer.write(record)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        slot = try reader.read()
        part = try reader.readUInt8()
        record = try reader.readUInt64()
    }
}
