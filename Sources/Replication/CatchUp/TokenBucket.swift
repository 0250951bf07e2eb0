import TorcBase

/// A rate limiter. The balance may go negative, and the bucket then stays closed until the debt is repaid. So the rate holds
/// however many tokens are taken at once.
struct TokenBucket {
    /// Tokens a second; 0: no limit.
    let rate: Int
    private let tokensMax: Int
    private var tokens: Int
    private var filledAt: Instant

    /// The bucket starts full.
    /// - Parameter capacity: the time it takes to fill, which sets the burst size. It must cover the caller's polling interval,
    ///   or tokens are lost between polls.
    init(rate: Int, capacity: Duration, now: Instant) {
        self.rate = max(rate, 0)
        tokensMax = max(TokenBucket.tokens(in: capacity, at: self.rate), 1)
        tokens = tokensMax
        filledAt = now
    }

    /// Whether tokens may be taken now.
    mutating func isOpen(now: Instant) -> Bool { tokens(now: now) > 0 }

    /// The balance; `Int.max` if there is no limit.
    mutating func tokens(now: Instant) -> Int {
        guard rate > 0 else { return .max }
        let gained = TokenBucket.tokens(in: min(now.since(filledAt), .seconds(3_600)), at: rate)
        tokens = min(tokensMax, tokens + gained)
        // A fraction of a token carries over to the next call.
        let (product, overflows) = gained.multipliedReportingOverflow(by: 1_000_000)
        filledAt = overflows ? now : filledAt + .microseconds(product / rate)
        return tokens
    }

    mutating func take(_ count: Int) {
        guard rate > 0 else { return }
        tokens -= count
    }

    private static func tokens(in span: Duration, at rate: Int) -> Int {
        let (product, overflows) = Int(span.wholeMicroseconds).multipliedReportingOverflow(by: rate)
        return max(overflows ? Int.max / 2_000_000 : product / 1_000_000, 0)
    }
}
