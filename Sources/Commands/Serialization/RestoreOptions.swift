import TorcModel
import TorcRedis

/// The options of RESTORE. IDLETIME and FREQ are checked and have no effect: for eviction, a restored key is newly written.
struct RestoreOptions {
    private(set) var replaces: Bool = false
    private var unit: TimeUnit = .milliseconds

    init(_ context: Context) throws(RedisFault) {
        var (index, hasIdleTime, hasFrequency): (Int, Bool, Bool) = (4, false, false)
        while index < context.count {
            let (word, hasValue): (Bytes, Bool) = (context[index], index + 1 < context.count)
            if word.means("replace") {
                replaces = true
            } else if word.means("absttl") {
                unit = .unixMilliseconds
            } else if word.means("idletime"), hasValue, !hasFrequency {
                (index, hasIdleTime) = (index + 1, true)
                guard try context.integer(index) >= 0 else { throw RedisFault("ERR Invalid IDLETIME value, must be >= 0") }
            } else if word.means("freq"), hasValue, !hasIdleTime {
                (index, hasFrequency) = (index + 1, true)
                guard (0...255).contains(try context.integer(index)) else {
                    throw RedisFault("ERR Invalid FREQ value, must be >= 0 and <= 255")
                }
            } else {
                throw .syntax
            }
            index += 1
        }
    }

    /// - Returns: nil if the key is not to expire. The time may be in the past.
    func expiry(in context: Context) throws(RedisFault) -> Timestamp? {
        let ttl: Int = try context.integer(2)
        guard ttl >= 0 else { throw RedisFault("ERR Invalid TTL value, must be >= 0") }
        guard ttl > 0 else { return nil }
        guard let expiry = unit.expiry(ttl, now: context.now) else { throw .invalidExpire(context.name) }
        return expiry
    }
}
