import TorcWire

/// A shard's state while its copy is being fetched, supplied or dropped.
final class CopyWork: SparseState {
    var pull: Pull?
    var suspendedCopy: SuspendedCopy?
    var pullAttempts = 0
    var dropDelay: DropDelay?
    var logPins: [LogPin] = []

    var isEmpty: Bool { pull == nil && suspendedCopy == nil && pullAttempts == 0 && dropDelay == nil && logPins.isEmpty }
}

extension Replica {
    var pull: Pull? {
        get { copyWork?.pull }
        set {
            CopyWork.change(&copyWork, isNeeded: newValue != nil) { $0.pull = newValue }
            unsettle()
        }
    }

    var suspendedCopy: SuspendedCopy? {
        get { copyWork?.suspendedCopy }
        set { CopyWork.change(&copyWork, isNeeded: newValue != nil) { $0.suspendedCopy = newValue } }
    }

    /// The number of failed pulls, which selects the next source.
    var pullAttempts: Int {
        get { copyWork?.pullAttempts ?? 0 }
        set { CopyWork.change(&copyWork, isNeeded: newValue != 0) { $0.pullAttempts = newValue } }
    }

    /// One for each node that copies the shard from here.
    var logPins: [LogPin] {
        get { copyWork?.logPins ?? [] }
        set { CopyWork.change(&copyWork, isNeeded: !newValue.isEmpty) { $0.logPins = newValue } }
    }

    /// The leader's latest reason, in this epoch, why this copy may not be dropped yet.
    var dropDelay: DropDelay? {
        get { copyWork?.dropDelay }
        set { CopyWork.change(&copyWork, isNeeded: newValue != nil) { $0.dropDelay = newValue } }
    }
}
