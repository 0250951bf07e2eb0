import TorcModel

/// Keeps the invariant of `FieldTimer`.
extension Draft {
    /// One of the last steps of a write: sets or removes the timer of each key that it has changed.
    /// - Returns: whether this has added to its changes.
    @discardableResult
    package func updateTimers() -> Bool {
        var isAnyChanged: Bool = false
        forEachChanged { entry in
            readReplaced(entry)
            if entry.fieldExpiry != nil || entry.cell.pointee.timerBefore != 0, updateTimer(of: entry) { isAnyChanged = true }
        }
        return isAnyChanged
    }

    @inline(never)
    private func updateTimer(of entry: DraftEntry) -> Bool {
        // A staged head is no key yet.
        guard entry.database != nil else { return false }
        // A timer that is due may have gone before its key.
        if let time = entry.fieldExpiry, time.milliseconds == entry.cell.pointee.timerBefore, time > now { return false }
        setTimer(of: entry, to: entry.fieldExpiry)
        return true
    }

    /// - Parameter time: nil removes the timer.
    package func setTimer(of entry: DraftEntry, to time: Timestamp?) {
        let timer: DraftEntry = unread(FieldTimer.name(for: Array(entry.name), in: entry.slot), in: entry.slot)
        if let time { put(.plain([]), expiry: time, at: timer) } else { remove(timer) }
    }
}
