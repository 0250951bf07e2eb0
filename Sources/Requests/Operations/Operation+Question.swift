import TorcModel

extension Operation {
    /// What its slot is asked for a client of JSON or HTTP. Of what these can ask only a batch has keys within it.
    /// - Parameter name: of its key in the slot.
    @inline(__always)
    package func question(about name: [UInt8], of database: Database, in slot: Slot, seen: SeenVersions?) -> Operation {
        if database != .zero, case .batch(let items) = self { return .batch(items.map { database.named($0) }) }
        return seen?.question(self, key: name, in: slot) ?? self
    }
}
