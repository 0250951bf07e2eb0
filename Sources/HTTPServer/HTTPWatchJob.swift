import TorcModel
import TorcProtocol

/// One who watches the ring (`HTTPEvents`), for as long as he likes.
final class HTTPWatchJob: HTTPJob {
    private let exchange: HTTPExchange
    private(set) weak var conversation: HTTPConversation?
    /// Which table of leaders was told last, as `HTTPEvents` numbers them.
    var leaders = 0

    init(_ exchange: HTTPExchange) { self.exchange = exchange }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        conversation.sayFirst(HTTPResponse(.ok, .events, conversation.http.events.greeting), exchange)
        if exchange.isHead { conversation.sayNoMore() } else { conversation.http.events.add(self) }
    }

    /// Asks how the ring is, for all who watch it.
    func ask() { conversation?.askDesk(exchange, .events) { $0.requestStatus(token: $1) } }

    func take(_ outcome: Outcome, of tag: Int) {}

    /// The client has closed its side: nobody reads on.
    func hurry() { conversation?.sayNoMore() }
}
