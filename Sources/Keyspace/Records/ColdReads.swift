import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// An *attempt* computes a request without waiting for the disk. A cold key reads as missing and is noted, and the computation goes on
/// to find the other keys that it needs.
///
/// Invariant: nothing of an attempt that has missed a key is logged, applied or shown. A request changes nothing before `WriteSets.finish`,
/// so there is nothing to undo.
package final class ColdReads: ReplicatorAccess {
    /// True during an attempt: a cold key is then noted in `missedKeys` and reads as missing.
    package private(set) var isAttempting: Bool = false
    /// The cold keys of the latest attempt. If there are any, its result is wrong.
    package private(set) var missedKeys: [RecordKey] = []
    /// The write set that attempts are computed in.
    package var attemptedDraft: Draft?

    package let replicator: Replicator
    /// Is called when the result of an attempt is dropped.
    private let onMiss: () -> Void

    package init(_ replicator: Replicator, onMiss: @escaping () -> Void) { (self.replicator, self.onMiss) = (replicator, onMiss) }

    /// Starts an attempt, if any entry may be cold. `endAttempt` must follow before the table is changed.
    @inline(__always)
    package func beginAttempt() {
        guard replicator.isBeyondMemory else { return }
        isAttempting = true
        if !missedKeys.isEmpty { missedKeys = [] }
    }

    /// - Returns: false if the attempt has missed a key, so that its result must be dropped.
    @inline(__always)
    package func endAttempt() -> Bool { isAttempting ? endBegunAttempt() : true }

    /// The slow path of `endAttempt`, which must stay short to be inlined into other modules.
    @inline(never)
    package func endBegunAttempt() -> Bool {
        isAttempting = false
        guard !missedKeys.isEmpty, !has(.takeColdForMissing) else { return true }
        onMiss()
        return false
    }

    package var hasMissed: Bool { isAttempting && !missedKeys.isEmpty }

    /// - Returns: nil if `body` has missed a key.
    @inline(__always)
    package func attempt<Result>(if isAllowed: Bool = true, _ body: () -> Result) -> Result? {
        if isAllowed { beginAttempt() }
        let result: Result = body()
        return endAttempt() ? result : nil
    }

    /// During an attempt: notes the key if it is cold.
    @inline(never)
    package func misses(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard isCold(key, in: slot) else { return false }
        missedKeys.append(RecordKey(slot: slot, name: Array(key)))
        attemptedDraft?.isVoid = true
        return true
    }

    package func isCold(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool { !store.look(in: slot, at: key) { _ in } }

    /// The last step of an attempt that writes. It also needs the entries that the draft replaces unread, where they may own
    /// pages or have been flushed.
    /// - Returns: true if no key was missed. The attempt is over then, and later reads wait for the disk.
    @inline(never)
    package func completeAttempt(of draft: Draft, in replica: Replica, mustSeeHeads: Bool) -> Bool {
        if mustSeeHeads || draft.hasFlushes || draft.makesPages {
            draft.forEachChanged { entry in
                guard entry.database != nil, replica.lastPending(of: entry.name, in: entry.slot) == nil else { return }
                _ = misses(entry.name, in: entry.slot)
            }
        }
        guard missedKeys.isEmpty || has(.takeColdForMissing) else { return false }
        isAttempting = false
        return true
    }

    package func takeMissedKeys() -> [RecordKey] { exchange(&missedKeys, with: []) }
}
