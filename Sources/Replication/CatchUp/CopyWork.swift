import TorcWire

/// What is under way to get a shard's copy, to supply one, or to give it up.
final class CopyWork: SparseState {
    var pull: Pull?
    var pullAttempts = 0
    var dropDelay: DropDelay?
    var logPins: [LogPin] = []

    var isEmpty: Bool { pull == nil && pullAttempts == 0 && dropDelay == nil && logPins.isEmpty }
}

extension Replica {
    var pull: Pull? {
        get { copyWork?.pull }
        set {
            CopyWork.change(&copyWork, isNeeded: newValue != nil) { $0.pull = newValue }
            unsettle()
        }
    }

    /// How many sources could not help: the next is asked then.
    var pullAttempts: Int {
        get { copyWork?.pullAttempts ?? 0 }
        set { CopyWork.change(&copyWork, isNeeded: newValue != 0) { $0.pullAttempts = newValue } }
    }

    /// One for each node that copies the shard from here.
    var logPins: [LogPin] {
        get { copyWork?.logPins ?? [] }
        set { CopyWork.change(&copyWork, isNeeded: !newValue.isEmpty) { $0.logPins = newValue } }
    }

    /// Why the copy here is not to be given up yet, as the leader said last in the present epoch.
    var dropDelay: DropDelay? {
        get { copyWork?.dropDelay }
        set { CopyWork.change(&copyWork, isNeeded: newValue != nil) { $0.dropDelay = newValue } }
    }
}
