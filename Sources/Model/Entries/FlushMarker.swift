import TorcBase

/// The entry that FLUSHDB leaves in a database's home slot (`Database.home`). It hides each of the database's keys in that shard that
/// has a lower version, until the leader has removed them all (docs/design/flush.md).
///
/// Its form is on disk: do not change it.
package struct FlushMarker: Equatable, Sendable {
    /// The version of the flush. What the same write sets after flushing has this version too, and stays.
    package let version: Version
    /// True if it hides the keys of the sharded database 0, in all slots of its shard.
    package let isOfZero: Bool
    /// The hidden keys that are still in the shard, and those of them that have an expiry.
    package var keys: UInt64 = 0
    package var expiring: UInt64 = 0
    /// Roughly what they take with their pages.
    package var bytes: UInt64 = 0

    package init(version: Version, isOfZero: Bool = false) { (self.version, self.isOfZero) = (version, isOfZero) }

    /// - Parameter isOfZero: false for the database that lives in the slot.
    package static func name(in slot: Slot, isOfZero: Bool = false) -> [UInt8] {
        Space.flush.name(of: isOfZero ? [0] : [], in: slot)
    }

    /// The database of the marker with that name.
    package static func database(ofName name: some Collection<UInt8>, in slot: Slot) -> Database? {
        name.count > Space.prefixBytes ? .zero : Database(in: slot)
    }

    package func hides(_ name: UnsafeRawBufferPointer, _ version: Version, in slot: Slot) -> Bool {
        version < self.version && (isOfZero ? Database(of: name, in: slot) == .zero : Space(of: name, in: slot) == .database)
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
            isOfZero = !reader.isAtEnd
        } catch {
            return nil
        }
    }

    package var value: [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.write(version)
        for number in [keys, expiring, bytes] { writer.write(number) }
        if isOfZero { writer.write(true) }
        return writer.bytes
    }
}
