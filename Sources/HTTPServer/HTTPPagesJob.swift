import TorcModel
import TorcProtocol

/// `POST /cluster/pages`: writes pages and heads under reserved ids, each collection's in one step.
///
/// Pages without a reservation are passed over: either their head is there and they come again, or it will be refused.
final class HTTPPagesJob: HTTPJob {
    ///     reservation ── it stands ──▶ write
    ///          └── it has ended, and a head is to be put ──▶ head: was that done before?
    private enum Stage { case reservation, write, head }

    private let request: HTTPPagesRequest
    private let parts: [HTTPPagesRequest.Part]
    private let exchange: HTTPExchange
    private var stages: [Stage]
    /// Parts that are not done, and one for `begin`.
    private var open: Int
    private var failure: HTTPFault?
    private var mayHaveWritten: Bool = false
    private weak var conversation: HTTPConversation?

    init(_ request: HTTPPagesRequest, _ parts: [HTTPPagesRequest.Part], _ exchange: HTTPExchange) {
        self.request = request
        self.parts = parts
        self.exchange = exchange
        stages = Array(repeating: .reservation, count: parts.count)
        open = parts.count + 1
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        for (tag, part) in parts.enumerated() { ask(.get, part.id.name(in: .garbage, of: request.slot), .reservation, tag) }
        end()
    }

    func take(_ outcome: Outcome, of tag: Int) {
        guard let conversation else { return }
        let part = parts[tag]
        mayHaveWritten = mayHaveWritten || outcome.mayHaveWritten
        switch (stages[tag], outcome) {
        // Who removes the pages empties the value first.
        case (.reservation, .found(let entry)) where !entry.value.isEmpty:
            let items = request.batch(of: part, reservation: entry.value, at: conversation.now)
            ask(.batch(items), items[0].key, .write, tag)
        case (.reservation, .found), (.reservation, .notFound):
            if case .until(let expiry) = part.head?.write.lifetime, expiry <= conversation.now { return end() }
            if let head = part.head { ask(.get, head.key, .head, tag) } else { end() }
        case (.write, .aborted(at: 0, .conflict)): end(HTTPFault(.busy("a reservation changed meanwhile")))
        case (.write, .batch): end()
        case (.head, .found(let entry)) where entry.content.head?.id == part.id: end()
        case (.head, .found), (.head, .notFound):
            end(HTTPFault(.conflict, "the id of a collection is not reserved, or no longer"))
        default: end(HTTPFault(outcome))
        }
    }

    private func ask(_ operation: Operation, _ key: [UInt8], _ stage: Stage, _ tag: Int) {
        stages[tag] = stage
        conversation?.ask(operation, key: key, request.slot, tag: tag)
    }

    private func end(_ fault: HTTPFault? = nil) {
        failure = failure ?? fault
        open -= 1
        guard open == 0 else { return }
        let fault = mayHaveWritten ? failure?.afterPartialWrite : failure
        conversation?.finish(fault.map { HTTPResponse($0) } ?? HTTPResponse(.noContent), exchange)
    }
}
