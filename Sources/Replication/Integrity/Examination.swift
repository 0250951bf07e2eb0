import TorcModel

/// A shard's state while its table is being scrubbed or repaired.
final class Examination: SparseState {
    var scrub: Scrub?
    var mendSource: Member?
    var mendAttempts = 0

    var isEmpty: Bool { scrub == nil && mendSource == nil && mendAttempts == 0 }
}

extension Replica {
    /// The scrub or repair in progress.
    var scrub: Scrub? {
        get { examination?.scrub }
        set {
            Examination.change(&examination, isNeeded: newValue != nil) { $0.scrub = newValue }
            share()
        }
    }

    /// The only member to repair from, if the operator has chosen one.
    var mendSource: Member? {
        get { examination?.mendSource }
        set { Examination.change(&examination, isNeeded: newValue != nil) { $0.mendSource = newValue } }
    }

    var mendAttempts: Int {
        get { examination?.mendAttempts ?? 0 }
        set { Examination.change(&examination, isNeeded: newValue != 0) { $0.mendAttempts = newValue } }
    }
}
