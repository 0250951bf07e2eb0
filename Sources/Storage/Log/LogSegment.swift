import TorcBase
import TorcModel

/// A file of the log. Its name is the sequence of its first batch, in 16 hexadecimal digits; it begins with a head,
/// little endian, on disk, do not change:
///
///      0  "torclog1"
///      8  sequence of its first batch, 8 bytes
///     16  salt of its checksums, 8: random
///     24  checksum of these, 8: XXH3
struct LogSegment: Equatable {
    static let headBytes = 32
    private static let magic = UInt64(littleEndian: 0x3167_6F6C_6372_6F74)

    let first: UInt64
    let salt: UInt64

    init(first: UInt64) {
        self.first = first
        salt = .random(in: 1 ... .max)
    }

    var head: [UInt8] {
        var writer: ByteWriter = ByteWriter()
        for word in [Self.magic, first, salt] { writer.write(word) }
        writer.write(XXH3.hash(writer.bytes))
        return writer.bytes
    }

    /// What a file says of itself; nil: it does not begin with a head.
    init?(head bytes: [UInt8]) {
        var reader: ByteReader = ByteReader(bytes)
        guard let (magic, first, salt, checksum) = try? reader.readFourUInt64(), magic == Self.magic,
            checksum == XXH3.hash(Array(bytes.prefix(24)))
        else { return nil }
        (self.first, self.salt) = (first, salt)
    }

    // MARK: Names

    static func name(first: UInt64) -> String { Hex.padded(first) + ".seg" }

    /// The first sequences of the segments among these files, in their order; others are nobody's business.
    static func firsts(of names: [String]) -> [UInt64] {
        names.compactMap { name in
            guard name.count == 20, name.hasSuffix(".seg") else { return nil }
            return UInt64(name.dropLast(4), radix: 16)
        }.sorted()
    }

    /// Of the segments in the folder; nothing if it cannot be read.
    static func firsts(in folder: String) -> [UInt64] { firsts(of: FileSystem.names(in: folder)) }
}
