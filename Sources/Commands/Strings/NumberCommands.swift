import CTorcDecimal
import TorcRedis

/// INCR and its relatives.
enum NumberCommands {
    static let table: [String: Handler] = [
        "incr": { context throws(RedisFault) in try add(1, context) },
        "decr": { context throws(RedisFault) in try add(-1, context) },
        "incrby": { context throws(RedisFault) in try add(context.integer(2), context) },
        "decrby": { context throws(RedisFault) in
            let amount: Int = try context.integer(2)
            guard amount != .min else { throw RedisFault("ERR decrement would overflow") }
            try add(-amount, context)
        },
        "incrbyfloat": addDecimal,
        "increx": { context throws(RedisFault) in try BoundedIncrement(context).run() },
    ]

    private static func add(_ amount: Int, _ context: Context) throws(RedisFault) {
        let sum: Int = try context.add(amount, to: context.string(1))
        context.reply.integer(sum)
    }

    private static func addDecimal(_ context: Context) throws(RedisFault) {
        let sum: Bytes = try context.add(decimal: context[2], to: context.string(1))
        context.reply.bulk(sum)
    }
}

extension Context {
    /// Adds in `long double` arithmetic, as Redis does.
    func sum(ofDecimals first: Bytes, _ second: Bytes) throws(RedisFault) -> Bytes {
        let start: UnsafeMutablePointer<CChar> = room(Int(TORC_DECIMAL_BYTES_MAX)).assumingMemoryBound(to: CChar.self)
        let length: Int = Int(torc_decimal_add(terminated(first), terminated(second), start))
        guard length > 0 else { throw .notFinite }
        return Bytes(start: start, count: length)
    }
}
