import TorcEngine
import TorcModel
import TorcRedis

/// Changes to a key of any type.
extension Context {
    package func delete(_ entry: DraftEntry) { if entry.isThere { draft.delete(entry) } }

    /// Changes the expiry of an existing key. A time in the past deletes the key.
    func setExpiry(_ expiry: Timestamp?, of entry: DraftEntry) throws(RedisFault) {
        if !draft.hasPassed(expiry) { try willRewrite(entry) }
        draft.expire(entry, at: expiry)
    }

    /// A command that adds no data still logs the whole value again, for which a disk at its very end has no room.
    func willRewrite(_ entry: DraftEntry) throws(RedisFault) {
        if !hasRoom, let reason = view?.shortage(for: Write(.keep, for: .kept)) { throw RedisFault(.full(reason)) }
        try spend(bytes: entry.bytes.count)
    }
}
