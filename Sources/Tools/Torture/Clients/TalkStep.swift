import TorcProtocol

/// What a Redis client does after a reply.
enum TalkStep: Equatable {
    case send([UInt8])
    case end(Wire.Meaning)
    /// No node may give that reply.
    case wrong(String)

    /// The step after a reply that is not the expected one.
    /// - Parameter mayHaveWritten: whether the command was the operation itself, and not a preparation such as SELECT.
    init(unexpected reply: RedisReply, mayHaveWritten: Bool) {
        let line: String = reply.excerpt
        let reason = String(line.dropFirst())
        switch line.prefix(while: { $0 != " " }) {
        case "-UNAVAILABLE" where mayHaveWritten && !line.hasSuffix("nothing was done"): self = .end(.unknown(reason))
        case "-UNAVAILABLE", "-TRYAGAIN": self = .end(.refused(reason))
        default: self = .wrong(line)
        }
    }
}
