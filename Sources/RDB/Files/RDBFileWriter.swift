import TorcBase

/// Encodes the records of an RDB file. The file gets the oldest version that holds them, so its header is known only at the end.
package struct RDBFileWriter {
    /// Servers have different encodings for hash fields that expire, and for a stream that `dependsOnRelease`. All load a file that has
    /// neither.
    package enum Dialect: String, CaseIterable, Sendable {
        case redis, valkey
        /// As `redis`, with the streams of releases up to Redis 8.6 and Valkey 9.0.
        case redis7
    }

    /// No shorter stream `dependsOnRelease`.
    private static let plainStreamBytesMax: Int = 16_378

    private let dialect: Dialect
    private var writer: RDBWriter = RDBWriter()
    private var database: Int?
    package private(set) var hasFieldExpiries: Bool = false
    /// True if it has a stream in the form of Redis 8.8 and Valkey 9.1. Its version then keeps earlier releases of Redis from loading it.
    package private(set) var hasCompactStreams: Bool = false

    package init(for dialect: Dialect) { self.dialect = dialect }

    package mutating func add(library text: [UInt8]) {
        writer.bytes.append(RDBOpcode.library.rawValue)
        writer.write(string: text)
    }

    /// - Parameter payload: from Torc's DUMP.
    package mutating func add(key name: [UInt8], in database: Int, expiry: UInt64?, payload: [UInt8]) throws(RDBError) {
        guard payload.count > DumpPayload.footerBytes else { throw .truncated }
        var value: ArraySlice<UInt8> = payload.dropLast(DumpPayload.footerBytes)
        if value.first == RDBType.expiringHash.rawValue {
            hasFieldExpiries = true
            if dialect == .valkey,
                case .expiringHash(let pairs, let expiries) = try DumpPayload.decode(anyLength: payload, bytesMax: .max)
            {
                var other: RDBWriter = RDBWriter()
                other.write(valkeyPairs: pairs, expiries: expiries)
                value = other.bytes[...]
            }
        }
        if value.first == RDBType.stream2.rawValue, value.count > Self.plainStreamBytesMax, dialect != .redis7,
            case .stream(let stream) = try DumpPayload.decode(anyLength: payload, bytesMax: .max), stream.dependsOnRelease
        {
            var other: RDBWriter = RDBWriter()
            other.write(stream: stream, in: .compact)
            (value, hasCompactStreams) = (other.bytes[...], true)
        }
        if exchange(&self.database, with: database) != database {
            writer.bytes.append(RDBOpcode.database.rawValue)
            writer.write(count: database)
        }
        if let expiry {
            writer.bytes.append(RDBOpcode.expiryInMilliseconds.rawValue)
            writer.bytes.append(littleEndian: expiry)
        }
        writer.bytes += value.prefix(1)
        writer.write(string: name)
        writer.bytes += value.dropFirst()
    }

    /// The records that were added since the last call.
    package mutating func takeRecords() -> [UInt8] { exchange(&writer.bytes, with: []) }

    /// What precedes the records.
    package var header: [UInt8] {
        if dialect == .valkey, hasFieldExpiries || hasCompactStreams { return Array("VALKEY0\(RDBVersion.valkey)".utf8) }
        let version: UInt16 =
            hasCompactStreams
            ? RDBVersion.withCompactListpacks : hasFieldExpiries ? RDBVersion.withFieldExpiry : RDBVersion.written
        return Array("REDIS00\(version)".utf8)
    }

    /// Sums up the header and the records, and gives what follows them.
    package struct Trailer {
        private var checksum: UInt64 = 0

        package init() {}

        package mutating func add(_ bytes: [UInt8]) {
            checksum = bytes.withUnsafeBytes { CRC64.checksum(of: $0, after: checksum) }
        }

        package var bytes: [UInt8] {
            var bytes: [UInt8] = [RDBOpcode.end.rawValue]
            bytes.append(littleEndian: bytes.withUnsafeBytes { CRC64.checksum(of: $0, after: checksum) })
            return bytes
        }
    }
}
