import TorcProtocol
import TorcRequests

/// What a node answered: the object as it came, and what it says.
package struct Answer: Sendable {
    package let text: [UInt8]
    package let response: JSONResponse

    package init(text: [UInt8], response: JSONResponse) {
        self.text = text
        self.response = response
    }

    package var isNotFound: Bool { response.isNotFound }
    package var isConflict: Bool { response.isConflict }

    /// What an ERROR other than `key not found` and `conflict` means.
    package var error: TorcError? {
        guard !response.isSuccess, !isNotFound, !isConflict else { return nil }
        let message = response.error ?? "an error without a word"
        return TorcError(Answer.code(of: message), message, denial: TorcError.Denial(ofAnswer: message))
    }

    /// Whether the node did not let the request in, and so has not looked whether the ring knows it already.
    var isTurnedAway: Bool { error.map { $0.denial != nil || $0.message.hasPrefix("TRYAGAIN") } ?? false }

    /// The public protocol says by the first words of an error what kind it is (docs/using/json.md).
    private static func code(of message: String) -> TorcError.Code {
        if message.hasPrefix("busy") || message.hasPrefix("TRYAGAIN") { return .busy }
        // It may end with words of the request.
        if message.hasPrefix("refused") { return .refused }
        if message.hasSuffix(Outcome.unknownEnd) { return .outcomeUnknown }
        return message.hasPrefix("unavailable") ? .unavailable : .refused
    }
}
