import TorcModel

/// Identifies a record. A name alone is unique only within its slot.
struct RecordKey: Hashable, Comparable {
    let slot: Slot
    let name: [UInt8]

    static func < (left: RecordKey, right: RecordKey) -> Bool {
        left.slot == right.slot ? left.name.lexicographicallyPrecedes(right.name) : left.slot < right.slot
    }
}
