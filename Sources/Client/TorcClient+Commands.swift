import Synchronization
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Commands of Redis.
extension TorcClient {
    private static let lastTicket = Atomic<UInt64>(0)

    /// Runs any command of Redis on keys: `command(["ZUNIONSTORE", "{a}all", 2, "{a}x", "{a}y"])`. `ACL` is taken too.
    ///
    /// One that waits does so for as long as it says, or until the task is cancelled.
    /// - Parameter consistency: `one` counts as `quorum`.
    /// - Throws: `refused` with the error of Redis.
    @discardableResult
    public func command(_ words: [any TorcElement], consistency: TorcConsistency = .quorum) async throws(TorcError) -> TorcReply {
        guard !words.isEmpty else { throw TorcError(.invalidRequest, "a command without words") }
        let command = RESPCommand(words.map { $0.torcBytes })
        let ticket = newTicket()
        let outcome: Exchange.Outcome = await cancelling(ticket) { submit(command, consistency.word, ticket, finish: $0) }
        return try TorcReply(try outcome.get())
    }

    /// For a thread that may be blocked: never from async code.
    package func awaitAnswer(to words: RESPCommand, consistency: Consistency) throws(TorcError) -> Answer {
        let reply = Reply<Exchange.Outcome>()
        submit(words, consistency, newTicket()) { reply.deliver($0) }
        guard let outcome = reply.wait() else { throw TorcError(.closed, "the client was closed") }
        return try outcome.get()
    }

    /// Names a `SideTask`.
    func newTicket() -> UInt64 { Self.lastTicket.add(1, ordering: .relaxed).newValue }

    /// Waits for what `begin` sets off; a `SideTask` of that ticket hears when the task is cancelled.
    func cancelling<Value: Sendable>(_ ticket: UInt64, _ begin: (_ finish: @escaping @Sendable (Value) -> Void) -> Void) async
        -> Value
    {
        let cancel: @Sendable () -> Void = { [engine] in engine.run { $0.sideLines.cancel(ticket) } }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                begin { continuation.resume(returning: $0) }
                // The handler may have run before there was anything to cancel.
                if Task.isCancelled { cancel() }
            }
        } onCancel: {
            cancel()
        }
    }

    private func submit(
        _ words: RESPCommand, _ consistency: Consistency, _ ticket: UInt64, finish: @escaping @Sendable (Exchange.Outcome) -> Void
    ) {
        if words.slice(0).elementsEqual("acl".utf8, by: { $0 | 0x20 == $1 }) {
            let isTaken = engine.run { $0.sideLines.add(ACLCommand(words, finish: finish), as: ticket) }
            if !isTaken { finish(.failure(TorcError(.closed, "the client was closed"))) }
            return
        }
        do throws(RedisFault) {
            submit(try loneCommand(words), consistency, ticket, finish: finish)
        } catch {
            finish(.failure(TorcError(.invalidRequest, String(decoding: error.bytes, as: UTF8.self))))
        }
    }

    private func submit(
        _ command: LoneCommand, _ consistency: Consistency, _ ticket: UInt64,
        finish: @escaping @Sendable (Exchange.Outcome) -> Void
    ) {
        let request = JSONRequest(
            kind: .command(command.words), key: command.key ?? [], consistency: consistency, database: command.database)
        // One of too many words is refused on the usual way.
        guard command.mayWait, command.words.count <= RESPCommand.jsonWordsMax else {
            return submit(request, as: command, finish: finish)
        }
        let isTaken = engine.run { $0.sideLines.add(WaitingCommand(request, command, in: $0, finish: finish), as: ticket) }
        if !isTaken { finish(.failure(TorcError(.closed, "the client was closed"))) }
    }
}
