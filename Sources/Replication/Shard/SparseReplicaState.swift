import TorcBase
import TorcModel

/// What few of a node's shards have at a time.
final class SparseReplicaState: SparseState {
    var succession: Succession?
    var examination: Examination?
    var copyWork: CopyWork?
    var operatorsWord: OperatorsWord?
    var nextDropQueryAt = Instant.zero
    var pinnedUntil = Instant.zero
    var keptUntil = Instant.zero
    var ledBefore: Epoch = 0

    var isEmpty: Bool {
        succession == nil && examination == nil && copyWork == nil && operatorsWord == nil
            && nextDropQueryAt == .zero && pinnedUntil == .zero && keptUntil == .zero && ledBefore == 0
    }
}

extension Replica {
    var succession: Succession? {
        get { sparse?.succession }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.succession = newValue } }
    }

    var examination: Examination? {
        get { sparse?.examination }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.examination = newValue } }
    }

    var copyWork: CopyWork? {
        get { sparse?.copyWork }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.copyWork = newValue } }
    }

    var operatorsWord: OperatorsWord? {
        get { sparse?.operatorsWord }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != nil) { $0.operatorsWord = newValue } }
    }

    /// When a copy that nobody needs any more asks its shard's leader next whether it may go.
    var nextDropQueryAt: Instant {
        get { sparse?.nextDropQueryAt ?? .zero }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != .zero) { $0.nextDropQueryAt = newValue } }
    }

    /// Until when the log must not be trimmed, since a copy that began at its start will need it.
    var pinnedUntil: Instant {
        get { sparse?.pinnedUntil ?? .zero }
        set {
            SparseReplicaState.change(&sparse, isNeeded: newValue != .zero) { $0.pinnedUntil = newValue }
            share()
        }
    }

    /// Until when the log is kept for somebody outside of the ring who takes a copy, as long as the backlog has room.
    package var keptUntil: Instant {
        get { sparse?.keptUntil ?? .zero }
        set {
            SparseReplicaState.change(&sparse, isNeeded: newValue != .zero) { $0.keptUntil = newValue }
            share()
        }
    }

    /// Whether the log may be needed although all members have what is in it.
    package func keepsLog(at now: Instant) -> Bool { sparse.map { now < $0.pinnedUntil || now < $0.keptUntil } ?? false }

    /// An epoch that this node may have led before it started: it had accepted to, and may have heard of the decision.
    var ledBefore: Epoch {
        get { sparse?.ledBefore ?? 0 }
        set { SparseReplicaState.change(&sparse, isNeeded: newValue != 0) { $0.ledBefore = newValue } }
    }
}
