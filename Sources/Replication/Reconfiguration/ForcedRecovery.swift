import TorcBase
import TorcModel
import TorcWire

/// The operator's order for a shard that has lost its majority, and its effects.
final class ForcedRecovery: SparseState {
    var orderValidUntil = Instant.zero
    var order: RepairOrder?
    var floor: Epoch = 0
    var recoverySource: Member?
    var pullSource: Member?
    var recoveredAt: (epoch: Epoch, position: Version)?

    var isEmpty: Bool {
        orderValidUntil == .zero && order == nil && recoverySource == nil && pullSource == nil && recoveredAt == nil
    }
}

extension Replica {
    /// When the order to continue without the lost members expires.
    var orderValidUntil: Instant {
        get { forcedRecovery?.orderValidUntil ?? .zero }
        set { ForcedRecovery.change(&forcedRecovery, isNeeded: newValue != .zero) { $0.orderValidUntil = newValue } }
    }

    /// The latest order, kept so that it can be repeated to other nodes.
    var repairOrder: RepairOrder? {
        get { forcedRecovery?.order }
        set { ForcedRecovery.change(&forcedRecovery, isNeeded: newValue != nil) { $0.order = newValue } }
    }

    /// The highest epoch of any shard when the order came; 0 if the shard cannot merge. It is kept only together with an order.
    var repairFloor: Epoch {
        get { forcedRecovery?.floor ?? 0 }
        set { forcedRecovery?.floor = newValue }
    }

    /// The member whose incomplete copy the next epoch starts from.
    var recoverySource: Member? {
        get { forcedRecovery?.recoverySource }
        set { ForcedRecovery.change(&forcedRecovery, isNeeded: newValue != nil) { $0.recoverySource = newValue } }
    }

    /// The member to fetch missing data from, according to the order.
    var pullSource: Member? {
        get { forcedRecovery?.pullSource }
        set { ForcedRecovery.change(&forcedRecovery, isNeeded: newValue != nil) { $0.pullSource = newValue } }
    }

    /// The epoch and position at which the order made this copy count as complete.
    package internal(set) var recoveredAt: (epoch: Epoch, position: Version)? {
        get { forcedRecovery?.recoveredAt }
        set { ForcedRecovery.change(&forcedRecovery, isNeeded: newValue != nil) { $0.recoveredAt = newValue } }
    }
}
