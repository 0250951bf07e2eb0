import Synchronization

/// Requests on their way from callers' threads to the loop.
final class Inbox: Sendable {
    typealias Errand = @Sendable (Session) -> Void

    private struct Content {
        var errands: [Errand] = []
        var exchanges: [Exchange] = []
        var isClosed = false
    }

    private let content = Mutex(Content())

    /// False when it is closed; then nothing was added.
    func add(_ exchange: Exchange) -> Bool {
        content.withLock { content in
            if !content.isClosed { content.exchanges.append(exchange) }
            return !content.isClosed
        }
    }

    func add(_ errand: @escaping Errand) -> Bool {
        content.withLock { content in
            if !content.isClosed { content.errands.append(errand) }
            return !content.isClosed
        }
    }

    func close() { content.withLock { $0.isClosed = true } }

    /// What has come since the last time, and whether more can.
    func take() -> (exchanges: [Exchange], errands: [Errand], isClosed: Bool) {
        content.withLock { content in
            let taken = (content.exchanges, content.errands, content.isClosed)
            (content.exchanges, content.errands) = ([], [])
            return taken
        }
    }
}
