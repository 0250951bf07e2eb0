import TorcBase
import TorcModel

/// One change in the feed: to a record that backups carry, or the flush of a database.
///
/// Archives store it (docs/reference/backup-format.md#files-of-changes): do not change its form.
package struct FeedRecord: Equatable, Sendable {
    package enum Kind: UInt8, Sendable {
        case delete = 0
        case string = 1
        case head = 2
        case patchOfString = 3
        case patchOfHead = 4
        /// Removes the keys with lower versions from the database whose number is the name.
        case flush = 5

        package var isPatch: Bool { self == .patchOfString || self == .patchOfHead }
        package var isCollection: Bool { self == .head || self == .patchOfHead }
    }

    private static let expiresBit: UInt8 = 0x80

    package let kind: Kind
    package let slot: Slot
    package let version: Version
    package let name: [UInt8]
    package let expiry: Timestamp?
    package let value: [UInt8]

    package init(
        _ kind: Kind, of name: [UInt8], in slot: Slot, at version: Version, value: [UInt8] = [], expiry: Timestamp? = nil
    ) {
        (self.kind, self.slot, self.version, self.name, self.expiry, self.value) = (kind, slot, version, name, expiry, value)
    }

    package var flushedDatabase: Database? { kind == .flush ? name.first.map(Database.init(number:)) : nil }

    /// The record after this change; nil if it is deleted.
    /// - Throws: if this is a patch that does not fit `old`.
    package func applied(to old: Entry?) throws(DecodeError) -> Entry? {
        guard kind != .delete, kind != .flush else { return nil }
        guard let bytes = kind.isPatch ? old.flatMap({ Patch.result(of: value, over: $0.value) }) : value else {
            throw .invalid("patch")
        }
        return Entry(
            Content(bytes, isCollection: kind.isCollection), version: version, timestamp: Timestamp(milliseconds: 0),
            expiry: expiry)
    }

    /// Writes the change of a log entry, without a copy in between.
    static func write(_ change: ChangeView, in slot: Slot, at version: Version, to writer: inout ByteWriter) {
        let kind: Kind =
            change.value == nil
            ? .delete
            : change.isPatch ? (change.isCollection ? .patchOfHead : .patchOfString) : change.isCollection ? .head : .string
        writeStart(kind, slot, version, change.expiry, to: &writer)
        writer.write(change.key)
        writer.write(change.value ?? UnsafeRawBufferPointer(start: nil, count: 0))
    }

    private static func writeStart(
        _ kind: Kind, _ slot: Slot, _ version: Version, _ expiry: Timestamp?, to writer: inout ByteWriter
    ) {
        writer.write(kind.rawValue | (expiry == nil ? 0 : expiresBit))
        writer.write(slot)
        writer.write(version)
        if let expiry { writer.write(expiry) }
    }
}

extension FeedRecord: WireFormat {
    package func write(to writer: inout ByteWriter) {
        Self.writeStart(kind, slot, version, expiry, to: &writer)
        writer.write(name)
        writer.write(value)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let flags: UInt8 = try reader.readUInt8()
        guard let kind = Kind(rawValue: flags & ~Self.expiresBit) else { throw .invalid("change") }
        (self.kind, slot, version) = try (kind, reader.read(), reader.read())
        expiry = flags & Self.expiresBit == 0 ? nil : try reader.read() as Timestamp
        (name, value) = try (reader.readBytes(max: Limits.nameBytesMax), reader.readBytes(max: Limits.valueBytesMax))
    }
}
