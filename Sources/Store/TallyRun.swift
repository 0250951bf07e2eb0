import TorcBase
import TorcModel

/// The tallies of some slots, as a batch stores them. Nearly every write changes one, so they go together instead of as a meta value each.
///
/// On disk: do not change. An item is a slot (2 bytes), a length (1) and the value for `MetaKey.tally`. That is the keys and bytes as
/// varints, the digest (8) and the spaces unless they are empty. A slot without records has no value.
package struct TallyRun {
    package static let valueBytesMax: Int = 2 * Varint.bytesMax + 8 + 33

    private var writer: ByteWriter = ByteWriter()

    package init() {}

    package var bytes: [UInt8] { writer.bytes }

    package mutating func removeAll() { writer.removeAll(keepingCapacity: true) }

    @inline(__always)
    package mutating func append(_ tally: Tally) {
        let isEmpty: Bool = tally.keys | tally.bytes | tally.digest == 0 && tally.spaces.isEmpty
        let count: Int = isEmpty ? 0 : Varint.count(of: tally.keys) + Varint.count(of: tally.bytes) + 8
        let spaceBytes: Int = tally.spaces.isEmpty ? 0 : tally.spaces.wireBytes
        writer.pack(count: 3 + count) { target in
            target.pack(tally.slot.rawValue)
            target.pack(UInt8(truncatingIfNeeded: count + spaceBytes))
            guard !isEmpty else { return }
            Varint.write(tally.keys, to: &target)
            Varint.write(tally.bytes, to: &target)
            target.pack(tally.digest)
        }
        if spaceBytes > 0 { writer.write(tally.spaces) }
    }

    /// Shows each slot with its value, up to the first item that is damaged.
    @inline(__always)
    package static func forEach(in bytes: UnsafeRawBufferPointer, _ body: (Slot, UnsafeRawBufferPointer) -> Void) {
        var offset: Int = 0
        while bytes.count - offset >= 3, let slot = Slot(Int(bytes.littleEndian(at: offset) as UInt16)),
            case let count = Int(bytes[offset + 2]), count <= min(valueBytesMax, bytes.count - offset - 3)
        {
            body(slot, UnsafeRawBufferPointer(rebasing: bytes[(offset + 3)..<(offset + 3 + count)]))
            offset += 3 + count
        }
    }

    /// Decodes a value; nil if it is damaged.
    package static func tally(of slot: Slot, from value: [UInt8]) -> Tally? {
        var offset: Int = 0
        let (keys, bytes): (UInt64?, UInt64?) = value.withUnsafeBytes {
            (Varint.read($0, at: &offset), Varint.read($0, at: &offset))
        }
        var reader: ByteReader = ByteReader(value, in: offset..<value.count)
        guard let keys, let bytes, let digest = try? reader.readUInt64(),
            let spaces = reader.isAtEnd ? Tally.Spaces() : try? Tally.Spaces(from: &reader)
        else { return nil }
        return Tally(of: slot, keys: keys, bytes: bytes, digest: digest, spaces: spaces)
    }
}
