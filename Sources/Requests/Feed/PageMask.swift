import TorcBase
import TorcModel

/// Translates collection ids between a ring and its standby. An id is a version of its own ring, so a promoted standby would otherwise
/// give out ids that it has copied. The mask is random and applied by XOR, so the same one translates back.
package struct PageMask: Equatable, Sendable {
    private let high: UInt64
    private let low: UInt32

    package init(high: UInt64, low: UInt32) { (self.high, self.low) = (high, low) }

    private func translate(_ id: CollectionID) -> CollectionID {
        CollectionID(version: Version(rawValue: id.version.rawValue ^ high), number: id.number ^ low)
    }

    /// Changes only the head of a collection with pages.
    package func translate(_ content: Content) -> Content {
        content.head?.id.map { content.renumbered(translate($0)) } ?? content
    }

    /// Changes only the name of a page or a garbage marker.
    package func translate(name: [UInt8], in slot: Slot) -> [UInt8] {
        guard let space = Space(of: name, in: slot), space == .pages || space == .garbage,
            let id = name.withUnsafeBytes(CollectionID.init(ofName:))
        else { return name }
        return space == .pages ? translate(id).name(ofPage: name, in: slot) : translate(id).name(in: .garbage, of: slot)
    }
}

extension PageMask: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(high)
        writer.write(low)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(high: reader.readUInt64(), low: reader.readUInt32())
    }
}
