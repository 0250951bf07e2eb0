import TorcModel

/// One write of a batch.
package struct KeyedWrite: Equatable, Sendable {
    package let key: [UInt8]
    package let write: Write
    /// Whether nothing of the batch takes effect where this one's condition is not met or it is refused.
    package let isRequired: Bool

    package init(key: [UInt8], write: Write, isRequired: Bool = true) {
        self.key = key
        self.write = write
        self.isRequired = isRequired
    }

    package func isOf(_ slot: Slot) -> Bool { slot.mayHold(key) }
}

extension Database {
    /// The same write, addressed by the name that its key has in the slot.
    package func named(_ item: KeyedWrite) -> KeyedWrite {
        KeyedWrite(key: name(of: item.key), write: item.write, isRequired: item.isRequired)
    }
}
