import TorcModel

/// How an operation on one key ended.
package enum Outcome: Equatable, Sendable {
    /// GET: the entry.
    case found(Entry)
    /// GET: there is none, or it has expired.
    case notFound
    /// A query.
    case answer(SlotAnswer)
    /// A write: it took effect, at the consistency asked for.
    case written(version: Version, timestamp: Timestamp, result: WriteResult = .none)
    /// What was there was not what the write expected; nothing changed, and never will for this request.
    case conflict(Present)
    /// A batch took effect, at the consistency asked for: the answer of each of its writes.
    case batch(version: Version, timestamp: Timestamp, [WriteAnswer])
    /// Nothing of a batch took effect, since a required write did not, and never will for this request.
    /// - Parameter at: which one.
    case aborted(at: UInt32, WriteAnswer)
    /// The operation cannot be done on the value that was there; nothing changed, and never will for this
    /// request.
    case refused(OperationFault)
    /// Too much is under way; nothing was done.
    case busy(String)
    /// It may add data, and a node that must keep it has no room; nothing was done.
    case full(String)
    /// Not enough of the ring answered in time; of a write nothing was done.
    case unavailable(String)
    /// A write that may or may not have taken effect.
    case unknown(String)
}

extension Outcome {
    /// How the reason ends that people and programs get where the outcome is unknown: released clients look for it.
    package static let unknownEnd = "; outcome unknown"
    /// Part of the reason that a node gives while it is cut off. Clients look for it and try another node.
    package static let cutOff: String = "this node is cut off"

    /// The reason of `busy` while a script holds the slot. Redis clients get it as `BUSY`.
    package static let busyScript: String = "a script is running in the slot of this key; SCRIPT KILL ends it"

    /// Whether a write took effect, or may have.
    package var mayHaveWritten: Bool {
        switch self {
        case .written, .batch, .unknown: true
        default: false
        }
    }

    /// Why nobody could say what was asked, or do it, in words; nil: somebody could.
    package var unavailability: String? {
        switch self {
        case .unavailable(let reason): reason
        case .unknown(let reason): reason + Self.unknownEnd
        default: nil
        }
    }
}

extension Outcome {
    package static func written(version: Version, timestamp: Timestamp, number: Int64) -> Outcome {
        .written(version: version, timestamp: timestamp, result: .number(number))
    }
}

extension Outcome {
    /// A copy.
    package init(_ answer: AnswerView) {
        switch answer {
        case .value(let entry): self = entry.map { .found($0.entry) } ?? .notFound
        case .written(let version, let timestamp): self = .written(version: version, timestamp: timestamp)
        case .reply(let reply): self.init(reply)
        }
    }
}
