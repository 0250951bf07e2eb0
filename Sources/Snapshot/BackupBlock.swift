import CTorcZstd
import TorcBase
import TorcConsole
import TorcModel

/// A part of a backup, with a checksum over all that is written of it (docs/reference/backup-format.md). *Do not change the form*: another one gets
/// another `BackupFormat.number`.
///
///     0    kind, 4 bytes      1 head, 2 pieces of slots, 3 end, 4 users and settings
///     4    number, 4          of the block, from 0 on
///     8    plain length, 4
///     12   length, 4          of what follows, compressed by zstd
///     16   that
///          checksum, 16       XXH3, 128 bits, of all before it
package struct BackupBlock: Equatable {
    package enum Kind: UInt32 { case head = 1, pieces, end, configuration }

    package static let headBytes = 16
    package static let checksumBytes = 16
    /// More than any has: a piece of a slot is a page, or what one write changed.
    package static let plainBytesMax = Limits.frameBytesMax

    package let kind: Kind
    package let number: UInt32
    package let plain: [UInt8]

    /// As it is written.
    package func bytes() throws(CLIError) -> [UInt8] {
        let stored = try Self.compress(plain)
        var writer = ByteWriter(reserving: Self.headBytes + stored.count + Self.checksumBytes)
        writer.write(kind.rawValue)
        writer.write(number)
        writer.write(UInt32(plain.count))
        writer.write(stored)
        writer.write(ContentDigest(of: writer.bytes))
        return writer.bytes
    }

    /// How long what follows a head is, with the checksum.
    /// - Returns: nil: it is none.
    package static func restBytes(behind head: [UInt8]) -> Int? {
        var reader = ByteReader(head, in: 8..<headBytes)
        guard let plain = try? reader.readUInt32(), plain <= plainBytesMax, let stored = try? reader.readUInt32(),
            Int(stored) <= ZSTD_compressBound(plainBytesMax)
        else { return nil }
        return Int(stored) + checksumBytes
    }

    /// - Parameter bytes: all of it.
    /// - Returns: nil: it is damaged.
    package init?(_ bytes: [UInt8]) {
        self.init(head: Array(bytes.prefix(Self.headBytes)), rest: Array(bytes.dropFirst(Self.headBytes)))
    }

    package init?(head: [UInt8], rest: [UInt8]) {
        let end: Int = rest.count - Self.checksumBytes
        guard head.count == Self.headBytes, end >= 0 else { return nil }
        let checksum: ContentDigest.Running = ContentDigest.Running()
        head.withUnsafeBytes { checksum.add($0) }
        rest[..<end].withUnsafeBytes { checksum.add($0) }
        var (reader, tail): (ByteReader, ByteReader) = (ByteReader(head), ByteReader(rest, in: end..<rest.count))
        guard (try? tail.read() as ContentDigest) == checksum.digest, let kind = (try? reader.readUInt32()).flatMap(Kind.init),
            let number = try? reader.readUInt32(), let count = try? reader.readUInt32(), count <= Self.plainBytesMax,
            let plain = Self.expand(rest, 0..<end, to: Int(count))
        else { return nil }
        self.init(kind: kind, number: number, plain: plain)
    }

    package init(kind: Kind, number: UInt32, plain: [UInt8]) {
        self.kind = kind
        self.number = number
        self.plain = plain
    }

    // MARK: Compression

    private static func compress(_ plain: [UInt8]) throws(CLIError) -> [UInt8] {
        let bound = ZSTD_compressBound(plain.count)
        var result = 0
        let stored = [UInt8](unsafeUninitializedCapacity: bound) { buffer, count in
            result = plain.withUnsafeBytes {
                ZSTD_compress(buffer.baseAddress, bound, $0.baseAddress, $0.count, ZSTD_defaultCLevel())
            }
            count = ZSTD_isError(result) == 0 ? result : 0
        }
        guard ZSTD_isError(result) == 0 else { throw .refused("cannot compress: \(String(cString: ZSTD_getErrorName(result)))") }
        return stored
    }

    private static func expand(_ bytes: [UInt8], _ range: Range<Int>, to count: Int) -> [UInt8]? {
        var isWhole = false
        let plain = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            let result = bytes.withUnsafeBytes {
                let stored = UnsafeRawBufferPointer(rebasing: $0[range])
                return ZSTD_decompress(buffer.baseAddress, count, stored.baseAddress, stored.count)
            }
            isWhole = result == count
            filled = isWhole ? count : 0
        }
        return isWhole ? plain : nil
    }
}
