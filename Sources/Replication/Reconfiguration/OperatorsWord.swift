import TorcBase
import TorcModel
import TorcWire

/// The operator's order for a shard that has lost its majority, and its effects.
final class OperatorsWord: SparseState {
    var repairUntil = Instant.zero
    var order: RepairOrder?
    var repairSource: Member?
    var pullSource: Member?
    var begunAnew: (epoch: Epoch, position: Version)?

    var isEmpty: Bool { repairUntil == .zero && order == nil && repairSource == nil && pullSource == nil && begunAnew == nil }
}

extension Replica {
    /// When the order to continue without the lost members expires.
    var repairUntil: Instant {
        get { operatorsWord?.repairUntil ?? .zero }
        set { OperatorsWord.change(&operatorsWord, isNeeded: newValue != .zero) { $0.repairUntil = newValue } }
    }

    /// The latest order, kept so that it can be repeated to other nodes.
    var repairOrder: RepairOrder? {
        get { operatorsWord?.order }
        set { OperatorsWord.change(&operatorsWord, isNeeded: newValue != nil) { $0.order = newValue } }
    }

    /// The member whose incomplete copy the next epoch starts from.
    var repairSource: Member? {
        get { operatorsWord?.repairSource }
        set { OperatorsWord.change(&operatorsWord, isNeeded: newValue != nil) { $0.repairSource = newValue } }
    }

    /// The member to fetch missing data from, according to the order.
    var pullSource: Member? {
        get { operatorsWord?.pullSource }
        set { OperatorsWord.change(&operatorsWord, isNeeded: newValue != nil) { $0.pullSource = newValue } }
    }

    /// The epoch and position at which the order made this copy count as complete.
    package internal(set) var begunAnew: (epoch: Epoch, position: Version)? {
        get { operatorsWord?.begunAnew }
        set { OperatorsWord.change(&operatorsWord, isNeeded: newValue != nil) { $0.begunAnew = newValue } }
    }
}
