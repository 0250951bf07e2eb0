import TorcProtocol
import TorcRedis
import TorcRequests

extension RedisFault {
    /// The error as a procedure's reply.
    package var outcome: Outcome {
        var writer = RESPWriter(.three)
        writer.error(bytes)
        return Outcome(reply: writer.output.bytes)
    }
}
