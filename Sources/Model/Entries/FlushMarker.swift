import TorcBase

/// The entry that FLUSHDB leaves in the slot of a one-slot database. It hides every key with a lower version until the leader has
/// removed them all (docs/design/flush.md).
///
/// Its form is on disk: do not change it.
package struct FlushMarker: Equatable, Sendable {
    /// The version of the flush. What the same write sets after flushing has this version too, and stays.
    package let version: Version
    /// The hidden keys that are still in the slot, and those of them that have an expiry.
    package var keys: UInt64 = 0
    package var expiring: UInt64 = 0
    /// Roughly what they take with their pages.
    package var bytes: UInt64 = 0

    package init(version: Version) { self.version = version }

    package static func name(in slot: Slot) -> [UInt8] { Space.flush.name(of: [], in: slot) }

    package func hides(_ name: UnsafeRawBufferPointer, _ version: Version, in slot: Slot) -> Bool {
        version < self.version && Space(of: name, in: slot) == .database
    }

    package func hides(_ name: [UInt8], _ entry: Entry, in slot: Slot) -> Bool {
        name.withUnsafeBytes { hides($0, entry.version, in: slot) }
    }

    /// A hidden key is removed or replaced.
    package mutating func forget(_ name: [UInt8], _ entry: Entry) {
        forget(bytes: name.count + entry.value.count, head: entry.content.head, expires: entry.expiry != nil)
    }

    package mutating func forget(bytes count: Int, head: CollectionHead?, expires: Bool) {
        keys -= min(keys, 1)
        if expires { expiring -= min(expiring, 1) }
        bytes -= min(bytes, UInt64(count) &+ (head?.pageBytes ?? 0))
    }

    /// Nil if the entry is malformed.
    package init?(_ entry: Entry) {
        var reader: ByteReader = ByteReader(entry.value)
        do throws(DecodeError) {
            version = try reader.read()
            (keys, expiring, bytes) = try (reader.readUInt64(), reader.readUInt64(), reader.readUInt64())
        } catch {
            return nil
        }
    }

    package var value: [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.write(version)
        for number in [keys, expiring, bytes] { writer.write(number) }
        return writer.bytes
    }
}
