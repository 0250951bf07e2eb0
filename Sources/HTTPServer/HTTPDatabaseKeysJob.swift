import TorcModel
import TorcProtocol

/// `GET /kv?database=N`: a page of the keys of a database that lives in one slot.
final class HTTPDatabaseKeysJob: HTTPJob {
    private let page: HTTPKeysPage
    private let slot: Slot
    private let exchange: HTTPExchange
    private weak var conversation: HTTPConversation?

    init(_ page: HTTPKeysPage, in slot: Slot, _ exchange: HTTPExchange) {
        self.page = page
        self.slot = slot
        self.exchange = exchange
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        conversation.ask(.query(page.question), slot, tag: 0)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        if case .answer(.keys(let names, let after, _)) = outcome {
            conversation?.finish(HTTPResponse(.ok, .json, page.text(ofNames: names, after: after)), exchange)
        } else {
            conversation?.finish(HTTPResponse(HTTPFault(outcome)), exchange)
        }
    }
}
