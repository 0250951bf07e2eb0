import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

extension Context {
    /// The string under the key in argument `index`. It may be missing.
    ///
    /// The `bytes` of a paged string are its head, which is neither a number nor a HyperLogLog. Read any other value with `withBytes`.
    func string(_ index: Int) throws(RedisFault) -> DraftEntry {
        let entry: DraftEntry = try key(index)
        guard !entry.isOfOtherType else { throw .wrongType }
        return entry
    }

    /// Replaces a string's bytes and keeps its expiry.
    func setString(_ entry: DraftEntry, to bytes: Bytes) {
        if !entry.isThere { draft.note(.new, of: entry) }
        draft.edit(entry, as: .plain, count: bytes.count).copyMemory(from: bytes)
    }

    /// Replaces whatever is under a key with argument `index`, as SET does.
    /// - Parameter event: is noted once the value is stored.
    func store(argument index: Int, at entry: DraftEntry, expiry: Timestamp?, event: KeyEvent.Kind = .set) throws(RedisFault) {
        let value: Bytes = words[index]
        try admit(stringOf: value.count)
        if draft.hasPassed(expiry) { return delete(entry) }
        if value.count >= Limits.largeValueBytes {
            let content: Content = largeArguments?.largeContent(index) ?? Content(digesting: Array(value))
            draft.store(content, at: entry, expiry: expiry, event: event)
        } else {
            if !entry.isThere { draft.note(.new, of: entry) }
            draft.remove(entry)
            draft.edit(entry, as: .plain, count: value.count).copyMemory(from: value)
            if expiry != nil { draft.setExpiry(expiry, of: entry) }
            draft.note(event, of: entry)
        }
        try spend(bytes: value.count)
    }

    /// Replies with a string, or with null if it is missing.
    func reply(string entry: DraftEntry) throws(RedisFault) {
        guard !entry.isPagedString else { return reply.bulk(try copy(of: entry, in: 0..<entry.stringCount)) }
        try expect(copyOf: entry.bytes.count)
        reply(element: entry.isThere ? entry.bytes : nil)
    }

    /// The same, for a command that goes on to change the string.
    func reply(oldString entry: DraftEntry) throws(RedisFault) {
        try reply(string: entry)
        repliesWithOldString = true
    }
}
