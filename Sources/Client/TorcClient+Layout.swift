import TorcModel
import TorcProtocol
import TorcRedis

/// Requests on keys of database 0 that hash to several slots. A ring with `-db0 single` serves them and a sharded one does not, and
/// the client may not know its ring yet. So it sends them as requests of `Database.zeroInOneSlot`, and lets the ring decide.
extension TorcClient {
    typealias Finish = @Sendable (Exchange.Outcome) -> Void

    func database(for operation: Operation) -> Database {
        guard database == .zero, case .batch(let items) = operation else { return database }
        return Set(items.map { Slot(key: $0.key) }).count > 1 ? .zeroInOneSlot : .zero
    }

    func loneCommand(_ words: RESPCommand) throws(RedisFault) -> LoneCommand {
        do throws(RedisFault) {
            return try LoneCommand(words, in: database)
        } catch {
            guard error == .crossSlot else { throw error }
            return try LoneCommand(words, in: .zeroInOneSlot)
        }
    }

    /// Reports a sharded ring's refusal as `invalidRequest`, like every other mistake in a request.
    static func reportingCrossSlot(of request: JSONRequest, to finish: @escaping Finish) -> Finish {
        guard request.database == .zeroInOneSlot else { return finish }
        return { outcome in
            guard let message = try? outcome.get().response.error,
                message.hasPrefix("CROSSSLOT") || message == JSONRequest.batchSpansSlots
            else { return finish(outcome) }
            finish(.failure(TorcError(.invalidRequest, message)))
        }
    }
}
