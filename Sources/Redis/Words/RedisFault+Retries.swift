import TorcRequests

/// The words for a command that the ring could not serve. Client libraries decide by the first word whether to resend.
///
/// | word | meaning | libraries |
/// |---|---|---|
/// | `TRYAGAIN` | nothing was done | resend the command; go-redis resends the whole pipeline that it heads |
/// | `UNAVAILABLE …; nothing was done` | the same, where a resend could repeat other commands | raise an error |
/// | `UNAVAILABLE …; outcome unknown` | the write may have taken effect | raise an error |
///
/// `CLUSTERDOWN` and `LOADING` are never used. On either, redis-py resends commands that succeeded, even at other nodes.
extension RedisFault {
    private static let retryPrefix: [UInt8] = Array("TRYAGAIN ".utf8)
    private static let nothingDone: String = "; nothing was done"

    /// The error for an outcome that carries no result.
    package init(_ outcome: Outcome) {
        switch outcome {
        case .busy(Outcome.busyScript):
            self.init("BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.")
        case .busy(let reason): self.init("TRYAGAIN busy: \(reason)")
        // Redis's word at `maxmemory`.
        case .full(let reason): self.init("OOM \(reason)")
        case .unknown: self.init("UNAVAILABLE \(outcome.unavailability ?? "")")
        default: self = outcome.unavailability.map { RedisFault("TRYAGAIN unavailable: \($0)") } ?? .unexpected
        }
    }

    /// The error that `reply` consists of, if it is a `TRYAGAIN`.
    package init?(retryableReply reply: [UInt8]) {
        guard reply.first == UInt8(ascii: "-"), reply.dropFirst().starts(with: Self.retryPrefix) else { return nil }
        self.init(bytes: Array(reply.dropFirst().dropLast(2)))
    }

    package var isRetryable: Bool { bytes.starts(with: Self.retryPrefix) }

    /// The same error under a word that no library retries.
    package var withoutRetry: RedisFault { isRetryable ? RedisFault("UNAVAILABLE \(reason)\(Self.nothingDone)") : self }

    /// The error of a whole command, if one of its parts failed with this one and another part may have taken effect.
    package var afterPartialWrite: RedisFault {
        RedisFault(.unknown("\(reason); the command may be partly done"))
    }

    /// The message without its claims about the outcome.
    private var reason: Substring {
        var text = message.text.trimmingPrefix("unavailable: ")
        for ending in [Self.nothingDone, "; nothing was changed", Outcome.unknownEnd] where text.hasSuffix(ending) {
            text = text.dropLast(ending.count)
        }
        return text
    }
}
