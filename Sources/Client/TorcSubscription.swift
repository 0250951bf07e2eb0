/// The messages of some channels, each at most once, for one reader.
///
///     for try await message in try await ring.subscribe(to: ["news"]) { print(message.text ?? "") }
///
/// It ends with its reader's task, and with its last reference. When its connection ends it reconnects, misses what was published in
/// between, and marks the next message (`TorcMessage.followsGap`). It throws where no server is left, and `busy` where 32 MiB of messages
/// were not read.
public struct TorcSubscription: AsyncSequence, Sendable {
    public typealias Element = TorcMessage
    public typealias Failure = TorcError

    let client: TorcClient
    let letters: Mailbox.Letters
    let mailbox: Mailbox

    public func makeAsyncIterator() -> Iterator { Iterator(subscription: self, letters: letters.makeAsyncIterator()) }

    public struct Iterator: AsyncIteratorProtocol {
        let subscription: TorcSubscription
        var letters: Mailbox.Letters.Iterator

        public mutating func next() async throws(TorcError) -> TorcMessage? { try await next(isolation: nil) }

        public mutating func next(isolation: isolated (any Actor)?) async throws(TorcError) -> TorcMessage? {
            guard let message = try await letters.next(isolation: isolation)?.get() else { return nil }
            subscription.mailbox.noteRead(message)
            return message
        }
    }
}

extension TorcClient {
    /// Returns when a node has confirmed it.
    /// - Parameter patterns: of channels, such as `news.*`.
    public func subscribe(to channels: [String] = [], patterns: [String] = []) async throws(TorcError) -> TorcSubscription {
        guard !channels.isEmpty || !patterns.isEmpty else {
            throw TorcError(.invalidRequest, "no channel and no pattern is given")
        }
        let (letters, continuation) = Mailbox.Letters.makeStream()
        let (mailbox, ticket) = (Mailbox(continuation), newTicket())
        continuation.onTermination = { [engine] _ in engine.run { $0.sideLines.cancel(ticket) } }
        let failure: TorcError? = await cancelling(ticket) { finish in
            let isTaken = engine.run {
                $0.sideLines.add(Subscriber(channels: channels, patterns: patterns, mailbox, onReady: finish), as: ticket)
            }
            if !isTaken { finish(TorcError(.closed, "the client was closed")) }
        }
        if let failure { throw failure }
        return TorcSubscription(client: self, letters: letters, mailbox: mailbox)
    }

    /// - Returns: how many subscribers it was sent to.
    /// - Throws: `outcomeUnknown` where its node failed: a message is never sent twice.
    @discardableResult
    public func publish(_ message: some TorcElement, to channel: String) async throws(TorcError) -> Int {
        try await command(["PUBLISH", channel, message]).decoded()
    }
}
