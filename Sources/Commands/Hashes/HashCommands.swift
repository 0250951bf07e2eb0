import TorcRedis

enum HashCommands {
    static let table: [String: Handler] = [
        "hset": { context throws(RedisFault) in context.reply.integer(try set(context, named: "hset")) },
        "hmset": { context throws(RedisFault) in
            _ = try set(context, named: "hmset")
            context.reply.ok()
        },
        "hsetnx": setIfMissing, "hdel": delete, "hincrby": addInteger, "hincrbyfloat": addDecimal,
        "hget": { context throws(RedisFault) in context.reply(element: try hash(context)?.value(of: context[2])) },
        "hexists": { context throws(RedisFault) in
            context.reply(flag: try hash(context)?.find(context[2]).isFound ?? false)
        },
        "hlen": { context throws(RedisFault) in context.reply.integer(try hash(context)?.liveCount ?? 0) },
        "hgetall": { context throws(RedisFault) in try all(context, fields: true, values: true) },
        "hkeys": { context throws(RedisFault) in try all(context, fields: true, values: false) },
        "hvals": { context throws(RedisFault) in try all(context, fields: false, values: true) },
        "hmget": getMany, "hstrlen": valueLength, "hrandfield": sample, "hscan": scan,
    ]

    private static func hash(_ context: Context) throws(RedisFault) -> Hash? { try Hash(at: context.key(1), in: context) }

    // MARK: Changing

    /// - Returns: how many fields are new.
    private static func set(_ context: Context, named name: StaticString) throws(RedisFault) -> Int {
        guard context.count % 2 == 0 else { throw .arity("\(name)") }
        let hash = try Hash(orNewAt: context.key(1), in: context)
        try hash.prepare(forCount: context.count / 2 - 1)
        for index in 2..<context.count { try hash.prepare(forLength: context[index].count) }
        var added = 0
        for index in stride(from: 2, to: context.count, by: 2) {
            if try hash.set(context[index], to: context[index + 1]) { added += 1 } else { try hash.persist(context[index]) }
        }
        hash.head.note(.hset)
        return added
    }

    private static func setIfMissing(_ context: Context) throws(RedisFault) {
        let isThere = try hash(context)?.find(context[2]).isFound ?? false
        context.reply.integer(isThere ? 0 : try set(context, named: "hsetnx"))
    }

    private static func delete(_ context: Context) throws(RedisFault) {
        guard let hash = try Hash(toChangeAt: context.key(1), in: context) else { return context.reply.integer(0) }
        var removed = 0
        for index in 2..<context.count where try hash.remove(context[index]) { removed += 1 }
        if removed > 0 { hash.head.didRemove(.hdel, leaving: try hash.count) }
        context.reply.integer(removed)
    }

    private static func addInteger(_ context: Context) throws(RedisFault) {
        let step = try context.integer(3)
        let hash = try Hash(orNewAt: context.key(1), in: context)
        guard let old = try hash.value(of: context[2]).map(\.integer) ?? 0 else {
            throw RedisFault("ERR hash value is not an integer")
        }
        guard case (let sum, false) = Int(old).addingReportingOverflow(step) else { throw RedisFault(.overflow) }
        try hash.set(context[2], to: context.decimal(sum))
        hash.head.note(.hincrby)
        context.reply.integer(sum)
    }

    private static func addDecimal(_ context: Context) throws(RedisFault) {
        guard context.isDecimal(context[3]) else { throw .notAFloat }
        guard !context[3].contains(where: { $0 | 0x20 == UInt8(ascii: "i") }) else {
            throw RedisFault("ERR value is NaN or Infinity")
        }
        let hash = try Hash(orNewAt: context.key(1), in: context)
        let old = try hash.value(of: context[2]) ?? context.decimal(0)
        guard context.isDecimal(old) else { throw RedisFault("ERR hash value is not a float") }
        let sum: Bytes = try context.sum(ofDecimals: old, context[3])
        try hash.set(context[2], to: sum)
        hash.head.note(.hincrbyfloat)
        context.reply.bulk(sum)
    }

    // MARK: Reading

    private static func getMany(_ context: Context) throws(RedisFault) {
        let hash = try hash(context)
        context.reply.array(context.count - 2)
        for index in 2..<context.count { context.reply(element: try hash?.value(of: context[index])) }
    }

    private static func valueLength(_ context: Context) throws(RedisFault) {
        guard let place = try hash(context)?.find(context[2]), place.isFound else { return context.reply.integer(0) }
        context.reply.integer(try place.item.valueCount)
    }

    private static func all(_ context: Context, fields: Bool, values: Bool) throws(RedisFault) {
        let hash = try Hash(storedAt: context.key(1), in: context)
        // Later pieces show the hash as the first did, when no field had expired. With expired fields the reply is one piece.
        let skipsExpired: Bool = context.pieces.done == 0 && hash?.hasExpiredFields == true
        let count = try (skipsExpired ? hash?.liveCount : hash?.count) ?? 0
        if fields && values { context.reply.map(count) } else { context.reply.array(count) }
        guard let hash else { return }
        guard !skipsExpired else {
            return try hash.forEachLiveField { name, item throws(RedisFault) in
                if fields { context.reply.bulk(name) }
                if values { context.reply.bulk(try hash.tree.value(of: item)) }
            }
        }
        let members: Members = hash.fields
        try context.replyInPieces(0..<count, of: members.tree) { item throws(RedisFault) in
            if fields { context.reply.bulk(try members.name(of: item)) }
            if values { context.reply.bulk(try members.tree.value(of: item)) }
        }
    }

    private static func sample(_ context: Context) throws(RedisFault) {
        let sample = try Sample(context, option: "withvalues")
        guard let hash = try hash(context) else { return sample.replyNothing() }
        try sample.reply(from: hash.tree, skipping: hash.expiredRanks()) { item throws(RedisFault) in
            context.reply.bulk(try hash.fields.name(of: item))
            if sample.hasValues { context.reply.bulk(try hash.tree.value(of: item)) }
        }
    }

    private static func scan(_ context: Context) throws(RedisFault) {
        var scan = try Scan(context)
        guard let hash = try hash(context) else { return scan.reply() }
        if hash.hasExpiredFields { scan.skips = hash.isExpired }
        try scan.reply(from: hash.fields) { item throws(RedisFault) in try hash.tree.value(of: item) }
    }
}
