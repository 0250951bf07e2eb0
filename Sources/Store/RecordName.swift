import TorcModel

/// Identifies a record without owning the bytes of its key.
package typealias RecordName = (slot: Slot, key: UnsafeRawBufferPointer)
