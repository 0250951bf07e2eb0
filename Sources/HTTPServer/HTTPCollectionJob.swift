import TorcModel
import TorcProtocol
import TorcRedis

/// `GET /collections/KEY`: asks what the key holds, then for elements of that.
final class HTTPCollectionJob: HTTPJob {
    private let page: HTTPCollectionPage
    private let slot: Slot
    private let exchange: HTTPExchange
    private var kind: CollectionHead.Kind?
    private weak var conversation: HTTPConversation?

    init(_ page: HTTPCollectionPage, _ exchange: HTTPExchange) {
        self.page = page
        self.exchange = exchange
        slot = page.database.slot(of: page.key)
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        conversation.ask(.get, key: page.database.name(of: page.key), slot, tag: 0)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        guard let conversation else { return }
        do throws(HTTPFault) {
            if let kind { return conversation.finish(try page.response(to: outcome, of: kind), exchange) }
            let found = try HTTPCollectionPage.kind(by: outcome)
            kind = found
            let procedure = try page.procedure(for: found)
            try conversation.gate.check(Demand.all(in: page.database) + procedure.commands.map(Demand.command))
            conversation.ask(.procedure(procedure), slot, tag: 0)
        } catch {
            conversation.finish(HTTPResponse(error), exchange)
        }
    }
}
