import TorcBase

/// What a cache at a client has to drop.
///
/// Between nodes it is a list of changes, or one byte for the two other cases. That form is on the wire: do not change it.
package enum Invalidation: Equatable, Sendable {
    case keys([KeyChange])
    /// Everything, because a database was flushed.
    case flush
    /// Everything, because some changes may not have been told.
    case gap

    package static let flushBytes: [UInt8] = [1]
    package static let gapBytes: [UInt8] = [2]

    package static func append(_ key: UnsafeRawBufferPointer, changedBy write: KeyChange.Write, to list: inout ByteWriter) {
        list.write(write.slot)
        list.write(write.version)
        list.write(key)
    }

    /// Bytes that cannot be decoded may have named any key, so they are a gap.
    package init(_ bytes: [UInt8]) {
        self = bytes == Self.flushBytes ? .flush : (try? Self.changes(in: bytes)).map(Self.keys) ?? .gap
    }

    private static func changes(in list: [UInt8]) throws(DecodeError) -> [KeyChange] {
        var reader: ByteReader = ByteReader(list)
        var changes: [KeyChange] = []
        while !reader.isAtEnd {
            let write: KeyChange.Write = KeyChange.Write(slot: try reader.read(), version: try reader.read())
            changes.append(KeyChange(key: try reader.readBytes(max: Limits.keyBytesMax), by: write))
        }
        return changes
    }
}
