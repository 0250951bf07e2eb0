import TorcModel

/// Identifies a record. A name alone is unique only within its slot.
package struct RecordKey: Hashable, Comparable {
    package let slot: Slot
    package let name: [UInt8]

    package init(slot: Slot, name: [UInt8]) { (self.slot, self.name) = (slot, name) }

    package static func < (left: RecordKey, right: RecordKey) -> Bool {
        left.slot == right.slot ? left.name.lexicographicallyPrecedes(right.name) : left.slot < right.slot
    }
}
