import TorcModel

/// One write of a batch.
extension Batch {
    mutating func apply(_ write: Write, to key: [UInt8]) -> WriteAnswer {
        let entry: DraftEntry = key.withUnsafeBytes {
            write.needsPresent || draft.events != nil ? draft.entry($0) : draft.unread($0)
        }
        if let answer = write.rejection(by: entry, in: draft) { return answer }
        let old: WriteResult? = write.answersOld || write.action == .read ? .old(Present(draft.copy(of: entry))) : nil
        let expiry: Timestamp? = write.expiry(of: entry, at: draft.now)
        var result: WriteResult = .none
        do throws(OperationFault) {
            switch write.action {
            case .read: return .written(old ?? .none)
            case .overwrite(_, []): return .written(old ?? .number(Int64(entry.bytes.count)))
            case .delete: delete(entry)
            case .keep:
                guard entry.isThere else { return .conflict(.nothing) }
                guard entry.expiry != nil || expiry != nil else { return .written(old ?? .none) }
                keep(entry, until: expiry)
            case .set(let content): set(content, at: entry, until: expiry)
            case .add, .addDecimal, .append, .overwrite: result = try edit(entry, by: write, until: expiry)
            }
        } catch {
            return .refused(error)
        }
        guard entry.cell.pointee.state.isChanged else { return .written(old ?? result) }
        if expiry != nil, entry.isThere, write.lifetime != .kept { draft.note(.expire, of: entry) }
        bytes += key.count + entry.bytes.count
        return .written(old ?? result)
    }

    private func hasPassed(_ expiry: Timestamp?) -> Bool { expiry.map { $0 <= draft.now } ?? false }

    private func delete(_ entry: DraftEntry) {
        if entry.isThere { draft.note(.del, of: entry) }
        draft.remove(entry)
    }

    /// The same expiry given again counts as a change for WATCH, as in Redis.
    private func keep(_ entry: DraftEntry, until expiry: Timestamp?) {
        guard !hasPassed(expiry) else { return delete(entry) }
        draft.setExpiry(expiry, of: entry)
        if expiry == nil { draft.note(.persist, of: entry) }
    }

    private func set(_ content: Content, at entry: DraftEntry, until expiry: Timestamp?) {
        guard !hasPassed(expiry) else {
            // A collection that comes from outside may have expired on its way, and then its pages are garbage.
            if let id = content.head?.id { draft.adopt(id) }
            return delete(entry)
        }
        var own: Content = content
        if case .plain(let bytes) = own { own = Content(digesting: bytes) }
        if !entry.isThere { draft.note(.new, of: entry) }
        draft.put(own, expiry: expiry, at: entry)
        draft.note(.set, of: entry)
    }

    private func edit(_ entry: DraftEntry, by write: Write, until expiry: Timestamp?) throws(OperationFault) -> WriteResult {
        guard let runner else { throw .interrupted }
        let start: Draft.Mark? = hasPassed(expiry) ? draft.mark() : nil
        let result: WriteResult = try runner.edit(entry, in: draft, by: write.action)
        if let start {
            draft.undo(to: start)
            delete(draft.entry(entry.name))
        } else if write.lifetime != .kept {
            draft.setExpiry(expiry, of: entry)
        }
        return result
    }
}
