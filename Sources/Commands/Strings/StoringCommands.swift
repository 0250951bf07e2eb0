import TorcEngine
import TorcModel
import TorcRedis

/// SET and its relatives, which replace a whole value or its expiry.
enum StoringCommands {
    static let table: [String: Handler] = [
        "set": { context throws(RedisFault) in
            let options: SetOptions = try SetOptions(context, from: 3)
            guard !options.persists else { throw .syntax }
            try set(context, to: 2, options)
        },
        "setex": { context throws(RedisFault) in try setExpiring(context, .seconds) },
        "psetex": { context throws(RedisFault) in try setExpiring(context, .milliseconds) },
        "getset": { context throws(RedisFault) in
            var options: SetOptions = SetOptions()
            options.returnsOld = true
            try set(context, to: 2, options)
        },
        "mset": { context throws(RedisFault) in
            try checkPairs(context)
            try storePairs(context)
            context.reply.ok()
        },
        "setnx": setIfAllMissing, "msetnx": setIfAllMissing, "msetex": setManyExpiring, "getex": getAndExpire,
    ]

    private static func set(_ context: Context, to valueIndex: Int, _ options: SetOptions) throws(RedisFault) {
        let expiry: Timestamp? = try options.expiry(in: context)
        let entry: DraftEntry = try options.readsOld ? context.key(1) : context.keyToReplace(1)
        if options.returnsOld {
            guard !entry.isOfOtherType else { throw .wrongType }
            try context.reply(oldString: entry)
        }
        let applies: Bool = try options.permits(replacing: entry, in: context)
        if !options.returnsOld { if applies { context.reply.ok() } else { context.reply.null() } }
        guard applies else { return }
        try context.store(argument: valueIndex, at: entry, expiry: options.keepsExpiry ? entry.expiry : expiry)
        if expiry != nil, entry.isThere { context.draft.note(.expire, of: entry) }
    }

    private static func setExpiring(_ context: Context, _ unit: TimeUnit) throws(RedisFault) {
        var options: SetOptions = SetOptions()
        options.time = (unit, 2)
        try set(context, to: 3, options)
    }

    private static func setIfAllMissing(_ context: Context) throws(RedisFault) {
        try checkPairs(context)
        for index in stride(from: 1, to: context.count, by: 2) where try context.target(index).isThere {
            return context.reply.integer(0)
        }
        try storePairs(context)
        context.reply.integer(1)
    }

    private static func setManyExpiring(_ context: Context) throws(RedisFault) {
        guard let count = context[1].integer, (1...Int64(Int32.max)).contains(count) else {
            throw RedisFault("ERR invalid numkeys value")
        }
        let end: Int = 2 + 2 * Int(count)
        guard end <= context.count else { throw RedisFault("ERR wrong number of key-value pairs") }
        let options: SetOptions = try SetOptions(context, from: end)
        guard !options.persists, !options.returnsOld, !options.compares else { throw .syntax }
        let expiry: Timestamp? = try options.expiry(in: context)
        let keys: StrideTo<Int> = stride(from: 2, to: end, by: 2)
        for index in keys where options.condition != .always {
            try context.spend()
            guard try options.permits(replacing: context.target(index), in: context) else { return context.reply.integer(0) }
        }
        for index in keys {
            let entry: DraftEntry = try options.keepsExpiry ? context.key(index) : context.keyToReplace(index)
            // Unlike SET, Redis's MSETEX announces the expiry first.
            try context.store(
                argument: index + 1, at: entry, expiry: options.keepsExpiry ? entry.expiry : expiry,
                event: expiry == nil ? .set : .expire)
            if expiry != nil, entry.isThere { context.draft.note(.set, of: entry) }
        }
        context.reply.integer(1)
    }

    private static func checkPairs(_ context: Context) throws(RedisFault) {
        guard context.count % 2 == 1 else { throw .arity(context.name) }
    }

    private static func storePairs(_ context: Context) throws(RedisFault) {
        for index in stride(from: 1, to: context.count, by: 2) {
            try context.store(argument: index + 1, at: context.keyToReplace(index), expiry: nil)
        }
    }

    private static func getAndExpire(_ context: Context) throws(RedisFault) {
        let options: SetOptions = try SetOptions(context, from: 2)
        guard !options.readsOld else { throw .syntax }
        let entry: DraftEntry = try context.string(1)
        // Redis checks the time only if the key exists.
        guard entry.isThere else { return context.reply.null() }
        let expiry: Timestamp? = try options.expiry(in: context)
        try context.reply(oldString: entry)
        if expiry != nil || options.persists && entry.expiry != nil { try context.setExpiry(expiry, of: entry) }
    }
}
