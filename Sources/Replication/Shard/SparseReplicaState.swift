import TorcBase
import TorcModel

/// The state that only a few of a node's shards need at a time.
final class SparseReplicaState: SparseState {
    var succession: Succession?
    var integrityWork: IntegrityWork?
    var copyWork: CopyWork?
    var forcedRecovery: ForcedRecovery?
    var inheritedRequests: InheritedRequests?
    var nextDropQueryAt = Instant.zero
    var pinnedUntil = Instant.zero
    var keptUntil = Instant.zero
    var ledBefore: Epoch = 0

    var isEmpty: Bool {
        succession == nil && integrityWork == nil && copyWork == nil && forcedRecovery == nil && inheritedRequests == nil
            && nextDropQueryAt == .zero && pinnedUntil == .zero && keptUntil == .zero && ledBefore == 0
    }
}

extension Replica {
    var succession: Succession? {
        get { sparse?.succession }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.succession = newValue } }
    }

    var integrityWork: IntegrityWork? {
        get { sparse?.integrityWork }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.integrityWork = newValue } }
    }

    var copyWork: CopyWork? {
        get { sparse?.copyWork }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.copyWork = newValue } }
    }

    var forcedRecovery: ForcedRecovery? {
        get { sparse?.forcedRecovery }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.forcedRecovery = newValue } }
    }

    var inheritedRequests: InheritedRequests? {
        get { sparse?.inheritedRequests }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.inheritedRequests = newValue } }
    }

    /// When a surplus copy next asks the leader whether it may be dropped.
    var nextDropQueryAt: Instant {
        get { sparse?.nextDropQueryAt ?? .zero }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != .zero) { $0.nextDropQueryAt = newValue } }
    }

    /// Until when the log must not be trimmed, since a copy that began at its start will need it.
    var pinnedUntil: Instant {
        get { sparse?.pinnedUntil ?? .zero }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != .zero) { $0.pinnedUntil = newValue } }
    }

    /// Until when the log is kept for a copy outside the shard's members, unless the backlog is full.
    package var keptUntil: Instant {
        get { sparse?.keptUntil ?? .zero }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != .zero) { $0.keptUntil = newValue } }
    }

    /// Whether the log may be needed although all members have what is in it.
    package func keepsLog(at now: Instant) -> Bool { sparse.map { now < $0.pinnedUntil || now < $0.keptUntil } ?? false }

    /// An epoch that this node may have led before its restart: it had accepted the value, and may have learned of the decision.
    var ledBefore: Epoch {
        get { sparse?.ledBefore ?? 0 }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != 0) { $0.ledBefore = newValue } }
    }
}
