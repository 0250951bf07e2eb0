/// An empty entry that expires when the first field of a hash does. It puts the hash into the store's index of expiries, where the slot's
/// leader finds it (docs/design/collections.md).
///
/// Invariant of a slot after every write: a key whose head has `hasExpiringFields` has a timer, and no other key has one. Timers are
/// derived from heads (`Draft.updateTimers`), so backups, copies and relocations carry only the head. A timer may go before a key that
/// has expired or was flushed.
///
/// Its name is on disk, do not change it: `Space.timers`, then 0 for a key of the sharded database 0 or else 1, then the key.
package enum FieldTimer {
    /// - Parameter name: of a key.
    package static func name(for name: [UInt8], in slot: Slot) -> [UInt8] {
        let key: [UInt8] = Space(of: name, in: slot) == nil ? [0] + name : [1] + name.dropFirst(Space.prefixBytes)
        return Space.timers.name(of: key, in: slot)
    }

    /// The name of the key that a timer belongs to.
    package static func owner(of timer: [UInt8], in slot: Slot) -> [UInt8] {
        let key: [UInt8] = Array(timer.dropFirst(Space.prefixBytes + 1))
        return timer.dropFirst(Space.prefixBytes).first == 0 ? key : Space.database.name(of: key, in: slot)
    }

    /// What a write adds if it deletes a key without a `Draft`.
    package static func removal(for name: [UInt8], in slot: Slot) -> LogEntry.KeyedChange {
        LogEntry.KeyedChange(key: Self.name(for: name, in: slot), change: .delete)
    }
}
