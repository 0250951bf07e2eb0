import CTorcXXHash
import TorcBase

/// Which entries of a page of a slot are still what somebody has who knows the slot as it was before.
///
/// The ring does not remember what was removed. So it says what was not: an entry that is in no such list, and is not sent anew, is
/// there no more.
///
/// Its form is that of backups (docs/reference/backup-format.md): *do not change*.
package struct KeptEntries: Equatable, Sendable {
    /// Of each its mark, in no order that means anything.
    package private(set) var marks: [UInt64]
    /// The name behind which the next page begins, whether there is such an entry or not; nil: the page has none.
    package var through: [UInt8]?

    package init(_ marks: [UInt64] = [], through: [UInt8]? = nil) {
        self.marks = marks
        self.through = through
    }

    package mutating func append(_ entry: EntryView) { marks.append(Self.mark(of: entry.key, entry.version)) }

    var size: Int { 8 * marks.count + (through?.count ?? 0) }

    /// 64 bits of an entry's key and version. Those of two entries are equal by a chance of one in 10^19; who puts lists and
    /// entries together counts them, and notices.
    ///
    /// The version itself would be a bad seed: XXH3 only adds it to a short key, and two keys of two versions come to the same.
    package static func mark(of key: UnsafeRawBufferPointer, _ version: Version) -> UInt64 {
        let seed = withUnsafeBytes(of: version.rawValue.littleEndian) { XXH3_64bits($0.baseAddress, $0.count) }
        return XXH3_64bits_withSeed(key.baseAddress, key.count, seed)
    }

    package static func mark(of key: [UInt8], _ version: Version) -> UInt64 {
        key.withUnsafeBytes { mark(of: $0, version) }
    }
}

extension KeptEntries: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(through)
        writer.write(marks)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let through = try reader.readOptionalKey()
        self.init(try reader.readArray(elementBytesMin: 8), through: through)
    }
}
