import TorcModel

/// A shard's state while its table is being scrubbed or repaired.
final class IntegrityWork: SparseState {
    var scrub: Scrub?
    var repairSource: Member?
    var repairAttempts = 0

    var isEmpty: Bool { scrub == nil && repairSource == nil && repairAttempts == 0 }
}

extension Replica {
    /// The scrub or repair in progress.
    var scrub: Scrub? {
        get { integrityWork?.scrub }
        set { IntegrityWork.change(&integrityWork, isNeeded: newValue != nil) { $0.scrub = newValue } }
    }

    /// The only member to repair from, if the operator has chosen one.
    var repairSource: Member? {
        get { integrityWork?.repairSource }
        set { IntegrityWork.change(&integrityWork, isNeeded: newValue != nil) { $0.repairSource = newValue } }
    }

    var repairAttempts: Int {
        get { integrityWork?.repairAttempts ?? 0 }
        set { IntegrityWork.change(&integrityWork, isNeeded: newValue != 0) { $0.repairAttempts = newValue } }
    }
}
