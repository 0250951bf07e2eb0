import TorcModel
import TorcProtocol

/// `/cluster/cuts`: opens the cut of a backup, or closes one. Any leader can do that, and tells the other nodes.
final class HTTPCutJob: HTTPJob {
    private let closed: UInt64?
    private let exchange: HTTPExchange
    private weak var conversation: HTTPConversation?

    /// - Parameter closed: the number of the cut to close, or nil to open one.
    init(closing closed: UInt64?, _ exchange: HTTPExchange) { (self.closed, self.exchange) = (closed, exchange) }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        conversation.ask(.query(closed.map(SlotQuery.closeCut) ?? .openCut), Slot(key: []), tag: 0)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        switch outcome {
        case .answer(.count(let number)): finish(with: number)
        default: conversation?.finish(HTTPResponse(HTTPFault(outcome)), exchange)
        }
    }

    private func finish(with number: UInt64) {
        conversation?.finish(HTTPResponse(.ok, .text, Array("\(number)\n".utf8)), exchange)
    }
}
