import TorcBase
import TorcModel
import TorcRequests

/// Folds a run of the feed into the steps that a standby takes for it. A step changes each record at most once, so it can be repeated.
/// A flush is a step of its own.
package struct MirrorBatch {
    private struct Key: Hashable {
        let slot: Slot
        let name: [UInt8]
    }

    private let mask: PageMask
    private var closed: [MirrorWrite] = []
    private var changes: [MirrorChange] = []
    private var indices: [Key: Int] = [:]
    /// Of the records that were added.
    package private(set) var bytes: Int = 0

    package init(mask: PageMask) { self.mask = mask }

    /// - Throws: if a patch does not fit the value before it.
    package mutating func add(_ record: FeedRecord) throws(DecodeError) {
        bytes += 32 + record.name.count + record.value.count
        if let database = record.flushedDatabase { return addFlush(of: database) }
        let key: Key = Key(slot: record.slot, name: record.name)
        let index: Int? = indices[key]
        let action: MirrorChange.Action = try Self.action(of: record, after: index.map { take(at: $0) })
        let change: MirrorChange = MirrorChange(action, of: record.name, in: record.slot, expiry: record.expiry)
        guard let index else {
            indices[key] = changes.count
            return changes.append(change)
        }
        changes[index] = change
    }

    /// Leaves the only reference to its patches with the caller, which appends to them.
    private mutating func take(at index: Int) -> MirrorChange.Action { exchange(&changes[index].action, with: .delete) }

    private static func action(of record: FeedRecord, after earlier: consuming MirrorChange.Action?) throws(DecodeError)
        -> MirrorChange.Action
    {
        let isCollection: Bool = record.kind.isCollection
        guard record.kind.isPatch else {
            return record.kind == .delete ? .delete : .set(isCollection ? .collection(record.value) : .plain(record.value))
        }
        switch consume earlier {
        case nil: return .patch([record.value], isCollection: isCollection)
        case .patch(var patches, _):
            patches.append(record.value)
            return .patch(patches, isCollection: isCollection)
        case .set(let content):
            guard let value = Patch.result(of: record.value, over: content.bytes) else { throw .invalid("patch") }
            return .set(isCollection ? .collection(value) : .plain(value))
        case .delete: throw .invalid("patch")
        }
    }

    private mutating func addFlush(of database: Database) {
        closeChanges()
        if closed.last?.flushed.isEmpty != false { closed.append(MirrorWrite(.changes, mask: mask)) }
        if !closed[closed.count - 1].flushed.contains(database) { closed[closed.count - 1].flushed.append(database) }
    }

    /// The changes of a shard stay together, so that it needs few log entries.
    private mutating func closeChanges() {
        guard !changes.isEmpty else { return }
        var step: MirrorWrite = MirrorWrite(.changes, mask: mask)
        step.changes = exchange(&changes, with: []).sorted { $0.slot < $1.slot }
        closed.append(step)
        indices = [:]
    }

    /// Empties the batch.
    package mutating func takeSteps() -> [MirrorWrite] {
        closeChanges()
        bytes = 0
        return exchange(&closed, with: [])
    }
}
