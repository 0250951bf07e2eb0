import TorcBase
import TorcModel

/// The text that clients hand on from one answer to their next request. What is in it is for nodes only:
///
///     1, whether other slots are unknown (a byte each), then of each slot its number (2 bytes) and its version (8)
///
/// in Base64, little-endian.
extension SeenVersions {
    private static let form: UInt8 = 1
    private static let itemBytes = 10

    package var text: [UInt8] {
        var writer = ByteWriter(reserving: 2 + versions.count * Self.itemBytes)
        writer.write(Self.form)
        writer.write(others > .zero)
        for (slot, version) in versions.sorted(by: { $0.key < $1.key }) {
            writer.write(slot.rawValue)
            writer.write(version.rawValue)
        }
        return Base64.encode(writer.bytes)
    }

    /// - Parameter text: nothing: the client has seen nothing yet.
    /// - Returns: nil: it is no such text.
    package init?(text: [UInt8]) {
        self.init()
        guard !text.isEmpty else { return }
        guard let bytes = Base64.decode(text), bytes.count >= 2, bytes[0] == Self.form, bytes[1] <= 1,
            (bytes.count - 2) % Self.itemBytes == 0, (bytes.count - 2) / Self.itemBytes <= Self.textCountMax
        else { return nil }
        var reader = ByteReader(bytes, in: 2..<bytes.count)
        if bytes[1] == 1 { seeUnknown() }
        for _ in 0..<(bytes.count - 2) / Self.itemBytes {
            guard let number = try? reader.readUInt16(), let slot = Slot(Int(number)), let version = try? reader.readUInt64()
            else { return nil }
            versions[slot] = Version(rawValue: version)
        }
    }
}
