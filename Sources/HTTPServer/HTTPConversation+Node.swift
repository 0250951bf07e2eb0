import TorcProtocol

/// Requests that are about the node and its ring.
extension HTTPConversation {
    func carryOut(_ request: HTTPNodeRequest, _ exchange: HTTPExchange) {
        switch request {
        case .life: say(HTTPResponse(.ok, .text, Array("ok\n".utf8)), exchange)
        case .health: say(http.health, exchange)
        case .metrics: say(http.metrics, exchange)
        case .ring: say(http.layout, exchange)
        case .events: begin(HTTPWatchJob(exchange))
        case .explain(let key, let database): begin(HTTPExplainJob(key, in: database, exchange))
        case .slots(let request): begin(HTTPSlotsJob(request, exchange))
        case .cut(let closed): begin(HTTPCutJob(closing: closed, exchange))
        case .entries(let entries, let slot): begin(HTTPEntriesJob(entries, in: slot, clients.layout, exchange))
        case .pages(let request):
            switch request.step {
            case .reserve(let count): begin(HTTPIDsJob(request, count: count, exchange))
            case .write(let parts): begin(HTTPPagesJob(request, parts, exchange))
            }
        case .status: askDesk(exchange, .status) { $0.requestStatus(token: $1) }
        case .admin(let operation):
            askDesk(exchange, operation.answersWithJSON ? .status : .result) { $0.perform(operation, token: $1) }
        }
    }
}
