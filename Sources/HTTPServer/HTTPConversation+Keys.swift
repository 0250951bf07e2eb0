import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Jobs that read or write keys.
extension HTTPConversation {
    private static let attemptsMax: Int = 32

    /// A write whose `If-Match` or `If-None-Match` allows several versions: compare and swap, repeated while the stored version is an
    /// allowed one. Only a conflict is followed by another attempt, so the write takes effect at most once.
    func compareAndSwap(_ request: HTTPKeyRequest, under precondition: HTTPPrecondition, attempt: Int = 1) {
        let slot: Slot = request.slot
        ask(request.question(in: slot), key: request.name, slot, at: request.consistency) { [unowned self] outcome in
            guard let next = request.nextAttempt(after: outcome, under: precondition) else {
                return finish(request.response(to: outcome))
            }
            guard attempt < Self.attemptsMax else { return fail(HTTPFault(.busy("the key keeps changing"))) }
            compareAndSwap(next, under: precondition, attempt: attempt + 1)
        }
    }

    /// `GET /kv`: a page of the keys of a database.
    func listKeys(_ page: HTTPKeysPage) {
        guard let slot = page.database.slot else { return HTTPKeysJob(page, for: self).begin() }
        ask(.query(page.question), slot) { [unowned self] outcome in
            guard case .answer(.keys(let names, let after, _)) = outcome else { return fail(HTTPFault(outcome)) }
            finish(HTTPResponse(.ok, .json, page.text(ofNames: names, after: after)))
        }
    }

    /// `GET /collections/KEY`: reads the key's type, then a page of its elements.
    func readCollection(_ page: HTTPCollectionPage) {
        let slot: Slot = page.database.slot(of: page.key)
        ask(.get, key: page.database.name(of: page.key), slot) { [unowned self] outcome throws(HTTPFault) in
            let kind: CollectionHead.Kind = try HTTPCollectionPage.kind(by: outcome)
            let procedure: Procedure = try page.procedure(for: kind)
            try gate.check(Demand.all(in: page.database) + procedure.commands.map(Demand.command))
            ask(.procedure(procedure), slot) { [unowned self] outcome throws(HTTPFault) in
                finish(try page.response(to: outcome, of: kind))
            }
        }
    }
}
