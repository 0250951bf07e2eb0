import TorcModel
import TorcRequests

/// One write of a batch.
extension Batch {
    mutating func apply(_ write: Write, to key: [UInt8]) -> WriteAnswer {
        let entry: DraftEntry = key.withUnsafeBytes {
            write.needsPresent || draft.events != nil ? draft.entry($0) : draft.unread($0)
        }
        if let answer = write.rejection(by: entry, in: draft) { return answer }
        let changedBefore: Int = draft.changedBytes
        var old: WriteResult?
        let expiry: Timestamp? = write.expiry(of: entry, at: draft.now)
        var result: WriteResult = .none
        do throws(OperationFault) {
            if write.answersOld || write.action == .read { old = .old(Present(try draft.joinedCopy(of: entry))) }
            switch write.action {
            case .read: return .written(old ?? .none)
            case .overwrite(_, []): return .written(old ?? .number(Int64(entry.stringCount)))
            case .delete: draft.delete(entry)
            case .keep:
                guard entry.isThere else { return .conflict(.nothing) }
                guard entry.expiry != nil || expiry != nil else { return .written(old ?? .none) }
                if write.lifetime == .kept { draft.setExpiry(expiry, of: entry) } else { draft.expire(entry, at: expiry) }
            case .set(let content) where draft.hasPassed(expiry):
                // A restored collection may have expired on its way, and then its pages are garbage.
                if let id = content.head?.id { draft.adopt(id, in: entry.slot) }
                draft.delete(entry)
            case .set(.plain(let value)): draft.store(Content(digesting: value), at: entry, expiry: expiry)
            case .set(let content): draft.store(content, at: entry, expiry: expiry)
            case .add, .addDecimal, .append, .overwrite: result = try edit(entry, by: write, until: expiry)
            }
        } catch {
            return .refused(error)
        }
        guard entry.cell.pointee.state.isChanged else { return .written(old ?? result) }
        if expiry != nil, entry.isThere, write.lifetime != .kept, write.action != .keep { draft.note(.expire, of: entry) }
        bytes += entry.isPagedString ? max(0, draft.changedBytes - changedBefore) : key.count + entry.bytes.count
        return .written(old ?? result)
    }

    private func edit(_ entry: DraftEntry, by write: Write, until expiry: Timestamp?) throws(OperationFault) -> WriteResult {
        guard let runner else { throw .interrupted }
        let start: Draft.Mark? = draft.hasPassed(expiry) || entry.isPagedString ? draft.mark() : nil
        let result: WriteResult
        do { result = try runner.edit(entry, in: draft, by: write.action) } catch {
            if let start { draft.undo(to: start) }
            throw error
        }
        if let start, draft.hasPassed(expiry) {
            draft.undo(to: start)
            draft.delete(draft.entry(entry.name, in: entry.slot))
        } else if write.lifetime != .kept {
            draft.setExpiry(expiry, of: entry)
        }
        return result
    }
}
