/// What a write does to one key, shown in place. It is valid only within the call that is given it.
package struct ChangeView {
    package let key: UnsafeRawBufferPointer
    /// Nil if the key is deleted, or stays as it is.
    package var value: UnsafeRawBufferPointer?
    package var expiry: Timestamp?
    package var isCollection: Bool = false
    /// True if `value` is a `Patch`.
    package var isPatch: Bool = false
    /// Nil for the shard's first slot, in an entry from a data format before 18.
    package var slot: Slot?
    /// False if the key stays as it is.
    var isChange: Bool = true

    /// - Parameter value: nil deletes the key.
    package init(
        key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer? = nil, expiry: Timestamp? = nil, isCollection: Bool = false
    ) {
        (self.key, self.value, self.expiry, self.isCollection) = (key, value, expiry, isCollection)
    }

    init(unchanged key: UnsafeRawBufferPointer) { (self.key, isChange) = (key, false) }

    /// Whether it concerns that record.
    @inline(__always)
    package func isOf(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool { key.isSame(as: name) && self.slot ?? slot == slot }

    /// A copy. A patch has none, since it lacks the value.
    var change: LogEntry.Change {
        guard !isPatch else { return .nothing }
        guard let value else { return isChange ? .delete : .nothing }
        return .set(isCollection ? .collection(Array(value)) : .plain(Array(value)), expiry: expiry)
    }

    // MARK: As `PackedChanges`, without the key

    var packedBytes: Int { (value.map { (expiry == nil ? 6 : 14) + $0.count } ?? 1) + (slot == nil ? 0 : 3) }

    @inline(__always)
    var kind: PackedChanges.Kind {
        guard value != nil else { return isChange ? .delete : .nothing }
        return isPatch ? (isCollection ? .patchCollection : .patch) : isCollection ? .setCollection : .set
    }

    /// Writes `packedBytes` bytes, and moves `target` behind them.
    @inline(__always)
    func pack(into target: inout UnsafeMutableRawPointer) {
        if let slot {
            target.pack(PackedChanges.Kind.inSlot.rawValue)
            target.pack(slot.rawValue)
        }
        target.pack(kind.rawValue)
        guard let value else { return }
        target.pack(UInt8(expiry == nil ? 0 : 1))
        if let expiry { target.pack(expiry.milliseconds) }
        target.pack(field: value)
    }
}

extension ChangeView: ChangeViews {
    package func forEachView(_ body: (ChangeView) -> Void) { body(self) }
}
