import TorcBase
import TorcModel
import TorcStore

/// Applies the patches of log entries to the table.
///
/// Invariant: a patch changes only the exact version that it was made for, and only if the result has the leader's checksum.
///
/// A partial copy may be ahead of its log, so it skips any other patch, and its digest is checked when it is complete. In a whole copy such a
/// patch means that the record is corrupt.
final class PatchApplier: OwnedByReplicator {
    /// Holds any value that has no digest.
    private let buffer: UnsafeMutableRawBufferPointer = .allocate(byteCount: Limits.largeValueBytes, alignment: 8)

    let link: ReplicatorLink
    private let integrity: Integrity

    init(_ link: ReplicatorLink, _ integrity: Integrity) { (self.link, self.integrity) = (link, integrity) }

    deinit { buffer.deallocate() }

    @inline(never)
    func apply(_ change: ChangeView, of entry: LogEntry, in slot: Slot, _ replica: Replica) {
        guard !applyInPlace(change, of: entry, in: slot, replica) else { return }
        let name: [UInt8] = Array(change.key)
        let old: Entry? = replicator.tableEntry(name, in: slot)
        if let new = change.patched(old, by: entry) ?? mutantResult(of: change, over: old, by: entry) {
            return replicator.put(new, key: name, in: slot, of: replica)
        }
        guard replica.holding == .whole, replicator.failure == nil, !has(.ignoreFailedPatches) else { return }
        integrity.onFailedPatch(of: name, in: slot, replica)
    }

    /// Allocates nothing.
    /// - Returns: false if nothing was done, since the value is large or cold, or the patch does not fit.
    private func applyInPlace(_ change: ChangeView, of entry: LogEntry, in slot: Slot, _ replica: Replica) -> Bool {
        guard let patch = change.patch(of: entry.version), patch.digest == nil, let start = buffer.baseAddress else {
            return false
        }
        let value: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: start, count: patch.count)
        var isMade: Bool = false
        _ = store.look(in: slot, at: change.key) { old in
            guard let old, old.version == patch.base, patch.apply(to: old.value, into: start) else { return }
            isMade = patch.hasResult(value)
        }
        guard isMade else { return false }
        var plain: PlainEntry = PlainEntry(value: value, version: entry.version, timestamp: entry.timestamp)
        (plain.expiry, plain.isCollection) = (change.expiry, change.isCollection)
        return replicator.putInPlace(plain, key: change.key, in: slot, of: replica)
    }

    private func mutantResult(of change: ChangeView, over old: Entry?, by entry: LogEntry) -> Entry? {
        guard has(.patchWithoutChecksum), let old, let patch = change.patch(of: entry.version), old.version == patch.base,
            let value = old.value.withUnsafeBytes(patch.result(of:))
        else { return nil }
        return Entry(
            change.isCollection ? .collection(value) : .plain(value), version: entry.version, timestamp: entry.timestamp,
            expiry: change.expiry)
    }
}
