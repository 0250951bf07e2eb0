import TorcEngine
import TorcModel
import TorcRedis

/// EXPIRE, TTL and their relatives.
enum ExpiryCommands {
    static let table: [String: Handler] = [
        "expire": { context throws(RedisFault) in try expire(context, .seconds) },
        "pexpire": { context throws(RedisFault) in try expire(context, .milliseconds) },
        "expireat": { context throws(RedisFault) in try expire(context, .unixSeconds) },
        "pexpireat": { context throws(RedisFault) in try expire(context, .unixMilliseconds) },
        "ttl": { context throws(RedisFault) in try showExpiry(context, since: context.now.milliseconds, unit: 1_000) },
        "pttl": { context throws(RedisFault) in try showExpiry(context, since: context.now.milliseconds, unit: 1) },
        "expiretime": { context throws(RedisFault) in try showExpiry(context, since: 0, unit: 1_000) },
        "pexpiretime": { context throws(RedisFault) in try showExpiry(context, since: 0, unit: 1) },
        "persist": { context throws(RedisFault) in
            let entry: DraftEntry = try context.key(1)
            context.reply(flag: entry.expiry != nil)
            if entry.expiry != nil { try context.setExpiry(nil, of: entry) }
        },
    ]

    private struct Condition {
        private var (nx, xx, gt, lt): (Bool, Bool, Bool, Bool) = (false, false, false, false)

        init(_ context: Context) throws(RedisFault) {
            for word in context.words.dropFirst(3) {
                if word.means("nx") {
                    nx = true
                } else if word.means("xx") {
                    xx = true
                } else if word.means("gt") {
                    gt = true
                } else if word.means("lt") {
                    lt = true
                } else {
                    throw RedisFault("ERR Unsupported option ", ArraySlice(word.prefix(64 << 10)), upTo: 64 << 10)
                }
            }
            if nx, xx || gt || lt { throw RedisFault("ERR NX and XX, GT or LT options at the same time are not compatible") }
            if gt, lt { throw RedisFault("ERR GT and LT options at the same time are not compatible") }
        }

        /// No expiry counts as later than any.
        func allows(_ new: Timestamp, after old: Timestamp?) -> Bool {
            guard let old else { return !xx && !gt }
            return !nx && (!gt || new > old) && (!lt || new < old)
        }
    }

    private static func expire(_ context: Context, _ unit: TimeUnit) throws(RedisFault) {
        let condition: Condition = try Condition(context)
        guard let expiry = unit.expiry(try context.integer(2), now: context.now) else { throw .invalidExpire(context.name) }
        let entry: DraftEntry = try context.key(1)
        let applies: Bool = entry.isThere && condition.allows(expiry, after: entry.expiry)
        context.reply(flag: applies)
        if applies { try context.setExpiry(expiry, of: entry) }
    }

    /// - Parameters:
    ///   - since: in milliseconds, as is `unit`.
    private static func showExpiry(_ context: Context, since: UInt64, unit: UInt64) throws(RedisFault) {
        let entry: DraftEntry = try context.peek(context[1])
        guard let expiry = entry.expiry?.milliseconds else { return context.reply.integer(entry.isThere ? -1 : -2) }
        let milliseconds: UInt64 = min(expiry - min(since, expiry), UInt64(Int64.max))
        context.reply.integer(Int64((milliseconds + unit / 2) / unit))
    }
}
