import TorcModel
import TorcProtocol
import TorcRedis

extension RedisFault {
    /// The error as a procedure's reply.
    package var outcome: Outcome {
        var writer = RESPWriter(.three)
        writer.error(bytes)
        return Outcome(reply: writer.output.bytes)
    }
}
