import TorcBase

/// The bounds that a node puts on its clients.
package struct ClientLimits {
    /// JSON connections at a time. At most `ClientToken.placesMax`.
    package var clientsMax = Limits.clientsMax
    /// Requests of one connection whose answers are not written yet; then it is not read until half are.
    var pipelinedRequestsMax = Limits.pipelinedRequestsMax
    /// Bytes of requests that have come and cannot be taken up, of all connections together; then the one that has said
    /// nothing for longest is closed, of those that hold many.
    var inputBytesMax = Limits.clientsInputBytesMax
    /// What answers that clients have not taken may have of memory, all together (`AnswerRoom`).
    package var outputBytesMax = Limits.clientsOutputBytesMax
    /// What may wait for one subscriber or monitor; then it is closed, since publishers do not wait for it.
    package var subscriberBytesMax = 32 * 1024 * 1024
    /// How long, in milliseconds, a client may take none of many answers while there is little room for those of others.
    var answerPatience: UInt64 = 5_000
    /// Bytes of answers of one connection that wait for others, or for the disk; then no more of its requests are taken up
    /// until fewer do.
    package var outputBytesToPause = 1024 * 1024
    /// Bytes of requests of one connection that are open. Many large writes would wait for the disk longer than a request may.
    var requestBytesAhead = 64 * 1024 * 1024
    /// Bytes of answers that the requests taken up ahead may be expected to bring.
    var outputBytesAhead = 16 * 1024 * 1024
    /// How long, in nanoseconds, those who bring more than `Arrivals.pieceBytesMax` at once are served in one turn; then the
    /// others are, and what is done is answered.
    var servingTimeMax: UInt64 = 300_000
    /// How large the first answer of a connection is expected to be.
    var firstAnswerBytes = 256 * 1024

    /// Requests that have not come whole get a quarter of the memory too, at the most.
    /// - Parameter bytes: what answers that are not read may have of memory; 0: a quarter of what there is, up to 1 GiB.
    package mutating func boundOutput(to bytes: Int, of memory: Int) {
        let quarter = memory > 0 ? max(memory / 4, Self.outputBytesMin) : .max
        outputBytesMax = bytes > 0 ? bytes : min(Limits.clientsOutputBytesMax, quarter)
        inputBytesMax = min(inputBytesMax, quarter)
        // What is under way when there is no more room must find some.
        outputBytesToPause = min(outputBytesToPause, outputBytesMax / 8)
        outputBytesAhead = min(outputBytesAhead, outputBytesMax / 8)
    }

    /// A client whose answers exceed the bound is closed, so the largest values and replies need a higher one.
    package static let outputBytesMin = 128 * 1024 * 1024

    package init() {}
}
