import TorcInterface
import TorcModel
import TorcRequests

/// A client's procedure or batch on keys of several slots or databases.
struct CrossSlotRequest {
    private static let sharedBytesMax: Int = 32 << 10

    let operation: Operation
    /// The slot of the first key. The outcome reports this slot's version.
    let slot: Slot
    let consistency: Consistency
    let token: UInt64
    /// The id that the client chose for a write that it may resend.
    let name: ClientRequest?

    var procedure: Procedure? { if case .procedure(let procedure) = operation { procedure } else { nil } }

    /// True if the request may be committed together with other clients' requests.
    var mayShare: Bool {
        guard let procedure, name == nil, consistency != .all, !procedure.commitsAlone else { return false }
        // A script's source does not count: it stays on this node, and job queues use long scripts.
        let watchedBytes: Int = procedure.expectations.reduce(0) { $0 + $1.key.count }
        return procedure.commands.reduce(watchedBytes) { $0 + $1.size } <= Self.sharedBytesMax
    }

    /// A failed retry is reported as unknown, because an earlier attempt may have succeeded.
    func clientOutcome(_ outcome: Outcome) -> Outcome {
        guard name?.isRetry == true else { return outcome }
        return switch outcome {
        case .busy(let reason), .unavailable(let reason), .full(let reason): .unknown(reason)
        case .refused(.killed), .refused(.procedureTooSlow):
            .unknown("this attempt was ended before it could look for an earlier one")
        default: outcome
        }
    }
}
