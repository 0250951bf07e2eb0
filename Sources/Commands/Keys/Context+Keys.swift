import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

/// Changes to a key of any type.
extension Context {
    package func delete(_ entry: DraftEntry) { if entry.isThere { draft.delete(entry) } }

    /// Changes the expiry of an existing key. A time in the past deletes the key.
    func setExpiry(_ expiry: Timestamp?, of entry: DraftEntry) throws(RedisFault) {
        // A patch of the expiry alone does not touch the value.
        if !draft.hasPassed(expiry) { try entry.bytes.count < draft.patchBytesMin ? willRewrite(entry) : checkRoomForRewrite() }
        draft.expire(entry, at: expiry)
    }

    func willRewrite(_ entry: DraftEntry) throws(RedisFault) {
        try checkRoomForRewrite()
        try spend(bytes: entry.bytes.count)
    }

    /// A command that adds no data still stores the whole value again, for which a disk at its very end has no room.
    private func checkRoomForRewrite() throws(RedisFault) {
        if !hasRoom, let reason = view?.shortage(for: Write(.keep, for: .kept)) { throw RedisFault(.full(reason)) }
    }
}
