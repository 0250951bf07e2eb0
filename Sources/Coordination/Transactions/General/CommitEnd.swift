import TorcModel
import TorcRequests

/// How the commit of a plan has ended.
enum CommitEnd {
    /// With an answer for each request, and the log entries that have applied the effects, as far as they are known.
    case committed([WriteAnswer], at: Timestamp, writes: [KeyChange.Write])
    /// Nothing was done, and nothing will be.
    case failed(Outcome)
    /// The clients get this outcome and there is no other attempt, since this one or an earlier one may have taken effect.
    case final(Outcome)
}

extension Outcome {
    /// A step whose outcome is unknown has still done nothing for its transaction, unless it decides that.
    var asFailureOfStep: Outcome { if case .unknown(let reason) = self { .unavailable(reason) } else { self } }
}

/// The reason why an attempt cannot commit. A lost reservation yields to any other reason, since it only calls for a retry.
struct StepFailure {
    private(set) var outcome: Outcome?

    mutating func note(_ new: Outcome, of steps: StepSender? = nil) {
        steps?.dropUnsent()
        if outcome == nil || outcome == .refused(.interrupted) { outcome = new.asFailureOfStep }
    }
}
