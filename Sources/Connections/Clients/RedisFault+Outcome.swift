import TorcModel
import TorcProtocol
import TorcRedis

extension RedisFault {
    /// As if a procedure had said it.
    package var outcome: Outcome {
        var writer = RESPWriter(.three)
        writer.error(bytes)
        return Outcome(reply: writer.output.bytes)
    }
}
