import TorcConnections
import TorcProtocol

/// Requests that are about the node and its ring.
extension HTTPConversation {
    func carryOut(_ request: HTTPNodeRequest, _ exchange: HTTPExchange) {
        switch request {
        case .life: say(HTTPResponse(.ok, .text, Array("ok\n".utf8)), exchange)
        case .health: say(http.health, exchange)
        case .metrics: say(http.metrics, exchange)
        case .ring: say(http.layout, exchange)
        case .events: beginJob(exchange) { streamEvents(exchange) }
        case .insight(let insight):
            guard let serve = http.insights else {
                return say(HTTPResponse(HTTPFault(.notFound, "this node has no reports")), exchange)
            }
            beginJob(exchange) {
                serve(insight, KeyVisibility(gate.rights)) { [weak self] in self?.finish(HTTPResponse(.ok, .json, $0)) }
            }
        case .explain(let key, let database): beginJob(exchange) { explain(key, in: database) }
        case .slots(let request): beginJob(exchange) { readSlots(request) }
        case .cut(let closed): beginJob(exchange) { changeCut(closing: closed) }
        case .entries(let entries, let slot): beginJob(exchange) { restore(entries, in: slot) }
        case .pages(let request):
            switch request.step {
            case .reserve(let count): beginJob(exchange) { reserveIDs(request, count: count) }
            case .write(let parts): beginJob(exchange) { restore(parts, of: request) }
            }
        case .note(let note, let time, let gaps): beginJob(exchange) { write(note, time, gaps: gaps) }
        case .lineages: beginJob(exchange) { readLineages() }
        case .feed(let request): say(readFeed(request), exchange)
        case .standby(let request):
            beginJob(exchange) {
                StandbyJob(in: clients.ring) { [weak self] result in
                    switch result {
                    case .success(let body): self?.finish(body.map { HTTPResponse(.ok, .bytes, $0) } ?? HTTPResponse(.noContent))
                    case .failure(let fault): self?.fail(fault)
                    }
                }.run(request)
            }
        case .status: askDesk(exchange, .status) { $0.requestStatus(token: $1) }
        case .admin(let operation):
            askDesk(exchange, operation.answersWithJSON ? .status : .result) { $0.perform(operation, token: $1) }
        }
    }
}
