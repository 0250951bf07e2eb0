import TorcRedis
import TorcRequests

/// Counts the outcomes of commands for INFO.
extension RedisConversation {
    /// Counts the outcome of a GET or SET.
    func notePlain(_ outcome: Outcome) {
        switch outcome {
        case .found, .written: break
        case .notFound: redis.counters.misses &+= 1
        case .refused(let fault): noteError(RedisFault(fault))
        default: noteError(RedisFault(outcome))
        }
    }

    private func noteError(_ fault: RedisFault) { redis.counters.fail(Array("-".utf8) + fault.bytes) }

    /// Counts a GET that came through the session, or one key of an MGET.
    func noteLookUp(_ outcome: Outcome) {
        hasRead = true
        if outcome.unavailability == nil { redis.counters.lookUp(1, missing: 0) }
        notePlain(outcome)
    }
}
