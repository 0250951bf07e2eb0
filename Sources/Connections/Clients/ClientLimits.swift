import TorcBase

/// The bounds that a node puts on its clients.
package struct ClientLimits {
    /// The most connections at a time, up to `ClientToken.placesMax`.
    package var clientsMax = Limits.clientsMax
    /// A connection with this many open requests is paused until half are answered.
    var pipelinedRequestsMax = Limits.pipelinedRequestsMax
    /// The same while a ring of one shard is about to split, since the requests that are open then are resent one at a time.
    var requestsBeforeSplitMax: Int = 32
    /// The buffered input of all connections. Beyond it, the node closes the longest silent of the connections that buffer much.
    var inputBytesMax = Limits.clientsInputBytesMax
    /// The memory of all unread answers (`AnswerRoom`).
    package var outputBytesMax = Limits.clientsOutputBytesMax
    /// A subscriber or monitor with more pending output is closed, since publishers do not wait for it.
    package var subscriberBytesMax = 32 * 1024 * 1024
    /// How many milliseconds a client may leave many answers unread while memory for answers is short.
    var answerPatience: UInt64 = 5_000
    /// A connection is paused while this many bytes of its answers wait for earlier ones.
    package var outputBytesToPause = 1024 * 1024
    /// The most bytes in one connection's open requests. More large writes would time out waiting for the disk.
    var requestBytesAhead = 64 * 1024 * 1024
    /// The expected size of the answers to a connection's open requests.
    var outputBytesAhead = 16 * 1024 * 1024
    /// Nanoseconds of each turn for connections that send more than `Arrivals.pieceBytesMax` at once.
    var servingTimeMax: UInt64 = 300_000
    /// How large the first answer of a connection is expected to be.
    var firstAnswerBytes = 256 * 1024

    /// Also limits unfinished requests to a quarter of the memory.
    /// - Parameter bytes: the memory for unread answers. 0 means a quarter of `memory`, up to 1 GiB.
    package mutating func boundOutput(to bytes: Int, of memory: Int) {
        let quarter = memory > 0 ? max(memory / 4, Self.outputBytesMin) : .max
        outputBytesMax = bytes > 0 ? bytes : min(Limits.clientsOutputBytesMax, quarter)
        inputBytesMax = min(inputBytesMax, quarter)
        // Leaves space for the answers that are under way when the limit is reached.
        outputBytesToPause = min(outputBytesToPause, outputBytesMax / 8)
        outputBytesAhead = min(outputBytesAhead, outputBytesMax / 8)
    }

    /// A client whose answers exceed the bound is closed, so the largest values and replies need a higher one.
    package static let outputBytesMin = 128 * 1024 * 1024

    package init() {}
}
