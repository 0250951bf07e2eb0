import TorcBase
import TorcModel

/// What is in a backup, all in all. Its last block says it: so a file without that is not whole.
package struct BackupSum: Equatable, WireFormat {
    /// Entries that were written; of a slot that was written to meanwhile some keys have several.
    package private(set) var entries: UInt64 = 0
    /// Of their keys and values.
    package private(set) var bytes: UInt64 = 0

    init() {}

    package mutating func add(_ piece: SlotPiece) {
        entries += UInt64(piece.entries.count)
        bytes += UInt64(piece.entries.payloadBytes)
    }

    package mutating func add(_ item: KeyedEntry) {
        entries += 1
        bytes += UInt64(item.key.count + item.entry.value.count)
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(entries)
        writer.write(bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        entries = try reader.readUInt64()
        bytes = try reader.readUInt64()
    }
}
