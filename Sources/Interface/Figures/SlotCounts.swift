/// Totals over the slots of one node.
package struct SlotCounts: Equatable, Sendable {
    /// The slots with a whole or partial copy here.
    package var held: Int = 0
    /// Slots that this node leads, and those of them that are open.
    package var led: Int = 0
    package var open: Int = 0
    /// Slots that this node led before it started, not yet opened again.
    package var toReopen: Int = 0
    package var keys: UInt64 = 0
    package var keysLed: UInt64 = 0
    /// The size of keys and values.
    package var bytes: UInt64 = 0
    package var bytesLed: UInt64 = 0

    package init() {}

    /// An upper bound of the shards that this node has yet to open.
    package var mayOpen: Int { led - open + toReopen }

    package static func &+= (one: inout SlotCounts, other: SlotCounts) {
        one.held += other.held
        one.led += other.led
        one.open += other.open
        one.toReopen += other.toReopen
        one.keys &+= other.keys
        one.keysLed &+= other.keysLed
        one.bytes &+= other.bytes
        one.bytesLed &+= other.bytesLed
    }
}
