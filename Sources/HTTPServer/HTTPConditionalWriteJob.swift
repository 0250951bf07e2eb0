import TorcModel
import TorcProtocol

/// A write whose `If-Match` or `If-None-Match` allows several versions: compare and swap, repeated while the stored version is an
/// allowed one. Only a conflict is followed by another attempt, so the write takes effect at most once.
final class HTTPConditionalWriteJob: HTTPJob {
    private static let attemptsMax: Int = 32

    private var request: HTTPKeyRequest
    private let precondition: HTTPPrecondition
    private let exchange: HTTPExchange
    private weak var conversation: HTTPConversation?

    init(_ request: HTTPKeyRequest, under precondition: HTTPPrecondition, _ exchange: HTTPExchange) {
        self.request = request
        self.precondition = precondition
        self.exchange = exchange
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        send(attempt: 1)
    }

    func take(_ outcome: Outcome, of attempt: Int) {
        guard let next = request.nextAttempt(after: outcome, under: precondition) else {
            return finish(request.response(to: outcome))
        }
        guard attempt < Self.attemptsMax else { return finish(HTTPResponse(HTTPFault(.busy("the key keeps changing")))) }
        request = next
        send(attempt: attempt + 1)
    }

    private func send(attempt: Int) {
        let slot = request.slot
        conversation?.ask(request.question(in: slot), key: request.name, slot, at: request.consistency, tag: attempt)
    }

    private func finish(_ response: HTTPResponse) { conversation?.finish(response, exchange) }
}
