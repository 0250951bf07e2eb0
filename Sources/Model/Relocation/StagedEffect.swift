/// The form in which one change of a long command waits in `Space.staged` for the decision: its name behind one byte for its kind.
package enum StagedEffect: UInt8 {
    // The numbers are on disk: do not change them. Effects are applied in their order.
    /// First, so that it hides none of the others.
    case flush = 0
    case removal = 1
    case value = 2

    /// The change that stages `item`.
    package static func staging(_ item: LogEntry.KeyedChange, in slot: Slot) -> LogEntry.KeyedChange {
        let kind: StagedEffect = Space(of: item.key, in: slot) == .flush ? .flush : item.change == .delete ? .removal : .value
        return LogEntry.KeyedChange(
            key: Space.staged.name(of: [kind.rawValue] + item.key, in: slot),
            change: kind == .removal ? .set(.plain([]), expiry: nil) : item.change)
    }

    /// The change that an entry of `Space.staged` stands for, also if it has expired meanwhile.
    package static func change(stagedAs item: KeyedEntry) -> LogEntry.KeyedChange {
        let isRemoval: Bool = item.key.dropFirst(Space.prefixBytes).first == StagedEffect.removal.rawValue
        return LogEntry.KeyedChange(
            key: Array(item.key.dropFirst(Space.prefixBytes + 1)),
            change: isRemoval ? .delete : .set(item.entry.content, expiry: item.entry.expiry))
    }
}
