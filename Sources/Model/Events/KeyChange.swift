/// A key that a write has changed or removed. As in Redis's tracking, its database is not part of it.
package struct KeyChange: Equatable, Sendable {
    /// Names one write in the ring.
    package struct Write: Hashable, Sendable {
        package let slot: Slot
        package let version: Version

        package init(slot: Slot, version: Version) { (self.slot, self.version) = (slot, version) }
    }

    package let key: [UInt8]
    package let write: Write

    package init(key: [UInt8], by write: Write) { (self.key, self.write) = (key, write) }
}
