import TorcModel
import TorcProtocol

/// `POST /cluster/ids`: reserves ids for collections that are to be restored.
///
/// They bear the version of a write that does nothing and is made for this alone, so no other collection of the slot ever has one of them.
final class HTTPIDsJob: HTTPJob {
    private let request: HTTPPagesRequest
    private let count: Int
    private let exchange: HTTPExchange
    private var ids: [CollectionID] = []
    private weak var conversation: HTTPConversation?

    init(_ request: HTTPPagesRequest, count: Int, _ exchange: HTTPExchange) {
        self.request = request
        self.count = count
        self.exchange = exchange
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        let nobody = CollectionID(version: .zero, number: 0).name(in: .garbage, of: request.slot)
        ask([KeyedWrite(key: nobody, write: Write(.delete, for: .forever))])
    }

    private func ask(_ items: [KeyedWrite]) { conversation?.ask(.batch(items), key: items[0].key, request.slot, tag: 0) }

    func take(_ outcome: Outcome, of tag: Int) {
        guard let conversation else { return }
        guard case .batch(let version, let now, _) = outcome else {
            return conversation.finish(HTTPResponse(HTTPFault(outcome)), exchange)
        }
        if ids.isEmpty {
            ids = (0..<count).map { CollectionID(version: version, number: UInt32($0)) }
            return ask(ids.map { request.reserving($0, if: .absent, at: now) })
        }
        let bytes = ids.flatMap { $0.name(in: .garbage, of: request.slot).dropFirst(Space.prefixBytes) }
        conversation.finish(HTTPResponse(.ok, .bytes, bytes), exchange)
    }
}
