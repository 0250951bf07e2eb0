import TorcModel

/// A client's procedure or batch on keys of several slots, or its MOVE or COPY to another database.
struct CrossSlotRequest {
    private static let sharedBytesMax: Int = 32 << 10

    let operation: Operation
    /// The slot of its first key. The version in its outcome is of this slot.
    let slot: Slot
    let consistency: Consistency
    let token: UInt64
    /// The client's own name for a write that it may send again.
    let name: ClientRequest?

    var isRelocation: Bool { if case .relocation = operation { true } else { false } }

    /// Whether it may be committed together with other clients' requests.
    var mayShare: Bool {
        guard case .procedure(let procedure) = operation, name == nil, consistency != .all else { return false }
        // The text of a script does not count: it stays at this node, and those of job queues are long.
        return procedure.expectations.isEmpty && procedure.commands.reduce(0) { $0 + $1.size } <= Self.sharedBytesMax
    }

    /// That this sending did nothing says nothing of an earlier one.
    func told(_ outcome: Outcome) -> Outcome {
        guard name?.isRetry == true else { return outcome }
        return switch outcome {
        case .busy(let reason), .unavailable(let reason), .full(let reason): .unknown(reason)
        case .refused(.killed), .refused(.procedureTooSlow):
            .unknown("this attempt was ended before it could look for an earlier one")
        default: outcome
        }
    }
}
