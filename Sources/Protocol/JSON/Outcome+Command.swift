import TorcModel
import TorcRequests

/// What JSON and HTTP make of the outcome of a procedure.
extension Outcome {
    /// What its one command came to, or why that failed; nil: it was not run.
    var result: Result<JSONResult, JSONFault>? {
        guard var replies = procedureReply else { return nil }
        let reply = replies.next { _ in } ?? []
        return Result { () throws(JSONFault) in try JSONResult(reply) }
    }

    /// A write whose reply is gone must not look like one that found nothing.
    var ofCommand: Outcome {
        if case .written(_, _, .reply(nil)) = self {
            .unknown("the command was run, but its reply is no longer kept")
        } else {
            self
        }
    }
}

extension Entry {
    /// As TYPE says it.
    package var typeName: String { isCollection ? content.head?.typeName ?? "collection" : "string" }

    /// Why a collection is not given to who asks for a value.
    var notAString: String { "the key holds a \(typeName), not a string" }
}
