import TorcModel
import TorcProtocol
import TorcRequests

/// Replies that the client's node writes itself.
extension RESPWriter {
    package mutating func replyToGet(_ outcome: Outcome) {
        switch outcome {
        case .found(let entry): if entry.isCollection { wrongType() } else { bulk(entry.value) }
        case .notFound: null()
        default: refuse(RedisFault(ofProcedure: outcome))
        }
    }

    package mutating func replyToSet(_ outcome: Outcome) {
        if case .written = outcome { ok() } else { refuse(RedisFault(ofProcedure: outcome)) }
    }

    /// The reply to TIME.
    package mutating func time(_ now: Timestamp) {
        array(2)
        bulk(String(now.milliseconds / 1_000))
        bulk(String(now.milliseconds % 1_000 * 1_000))
    }
}

extension RedisFault {
    package static let unexpected: RedisFault = RedisFault("ERR the answer of the slot does not fit its question")
    /// A long string that a command replaced is not kept with its request id.
    static let notKept: RedisFault = RedisFault(
        "UNAVAILABLE the command took effect, but its slot changed hands and the value to answer was not kept")
}
