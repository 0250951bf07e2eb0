import TorcModel

/// Changes to a whole key, with their keyspace events. Redis's commands and `Batch` share them.
extension Draft {
    package func hasPassed(_ expiry: Timestamp?) -> Bool { expiry.map { $0 <= now } ?? false }

    /// DEL. The removal is logged even if the key is missing.
    package func delete(_ entry: DraftEntry) {
        if entry.isThere { note(.del, of: entry) }
        remove(entry)
    }

    /// EXPIRE or PERSIST of an existing key. A time in the past deletes it. The same time again counts as a change for WATCH.
    package func expire(_ entry: DraftEntry, at expiry: Timestamp?) {
        guard !hasPassed(expiry) else { return delete(entry) }
        setExpiry(expiry, of: entry)
        note(expiry == nil ? .persist : .expire, of: entry)
    }

    /// SET, without copying the value.
    package func store(_ content: Content, at entry: DraftEntry, expiry: Timestamp?, event: KeyEvent.Kind = .set) {
        if !entry.isThere { note(.new, of: entry) }
        put(content, expiry: expiry, at: entry)
        note(event, of: entry)
    }
}
