import TorcBase
import TorcModel

/// What a run of the feed does to one record, under the name and with the ids that it has in the source ring.
package struct MirrorChange: Equatable, Sendable {
    package enum Action: Equatable, Sendable {
        case delete
        case set(Content)
        /// To be applied in this order to the record that the standby has. Not empty.
        case patch([[UInt8]], isCollection: Bool)
    }

    package let slot: Slot
    package let name: [UInt8]
    package var action: Action
    package var expiry: Timestamp?

    package init(_ action: Action, of name: [UInt8], in slot: Slot, expiry: Timestamp? = nil) {
        (self.slot, self.name, self.action, self.expiry) = (slot, name, action, expiry)
    }

    /// Whether a standby gets the record of that name: those of backups, and the garbage markers.
    package static func carries(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        SlotPiece.carries(name, in: slot)
            || Space(of: name, in: slot) == .garbage && name.count == Space.prefixBytes + CollectionID.bytes
    }

    /// Roughly what it takes on the wire.
    package var size: Int {
        switch action {
        case .delete: 16 + name.count
        case .set(let content): 16 + name.count + content.bytes.count
        case .patch(let patches, _): patches.reduce(16 + name.count) { $0 + 4 + $1.count }
        }
    }
}

extension Patch {
    /// Applies the bytes of a patch to a value, whatever its version.
    /// - Returns: nil unless the result has the patch's checksum.
    package static func result(of patch: [UInt8], over value: [UInt8]) -> [UInt8]? {
        patch.withUnsafeBytes { bytes in
            guard let patch = Patch(bytes, of: Version(rawValue: .max)), let result = value.withUnsafeBytes(patch.result(of:))
            else {
                return nil
            }
            return result.withUnsafeBytes(patch.hasResult) ? result : nil
        }
    }

    package static func isResult(_ value: [UInt8], of patch: [UInt8]) -> Bool {
        patch.withUnsafeBytes { Patch($0, of: Version(rawValue: .max)).map { value.withUnsafeBytes($0.hasResult) } ?? false }
    }
}

extension Content {
    package init(_ bytes: [UInt8], isCollection: Bool) { self = isCollection ? .collection(bytes) : Content(digesting: bytes) }
}

extension MirrorChange: WireFormat {
    package static let wireBytesMin: Int = 8

    package func write(to writer: inout ByteWriter) {
        writer.write(slot)
        writer.write(name)
        writer.write(expiry)
        switch action {
        case .delete: writer.write(UInt8(0))
        case .set(let content):
            writer.write(UInt8(content.isCollection ? 2 : 1))
            writer.write(content.bytes)
        case .patch(let patches, let isCollection):
            writer.write(UInt8(isCollection ? 4 : 3))
            writer.write(keys: patches)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let (slot, name): (Slot, [UInt8]) = try (reader.read(), reader.readBytes(max: Limits.nameBytesMax))
        self.init(.delete, of: name, in: slot, expiry: try reader.readOptional())
        switch try reader.readUInt8() {
        case 0: break
        case 1: action = .set(Content(digesting: try reader.readBytes(max: Limits.valueBytesMax)))
        case 2:
            let head: Content = .collection(try reader.readBytes(max: Limits.largeValueBytes - 1))
            guard name.withUnsafeBytes({ SlotPiece.head(head, under: $0, in: slot) }) != nil else { throw .invalid("head") }
            action = .set(head)
        case let kind where kind <= 4:
            let patches: [[UInt8]] = try reader.readKeys()
            guard !patches.isEmpty else { throw .invalid("patches") }
            action = .patch(patches, isCollection: kind == 4)
        default: throw .invalid("change")
        }
        guard name.withUnsafeBytes({ Self.carries($0, in: slot) }), slot.mayHold(name) else { throw .invalid("name") }
    }
}
