import TorcEngine
import TorcRedis

enum SortedSetCommands {
    static let table: [String: Handler] = [
        "zadd": { context throws(RedisFault) in try add(context, increments: false) },
        "zincrby": { context throws(RedisFault) in try add(context, increments: true) },
        "zrem": remove, "zmscore": scores, "zrangestore": storeRange, "zrandmember": sample, "zscan": scan,
        "zintercard": countCommon,
        "zcard": { context throws(RedisFault) in context.reply.integer(try set(context)?.count ?? 0) },
        "zscore": { context throws(RedisFault) in context.reply(score: try set(context)?.score(of: context[2])) },
        "zrank": { context throws(RedisFault) in try rank(context, from: .front) },
        "zrevrank": { context throws(RedisFault) in try rank(context, from: .back) },
        "zcount": { context throws(RedisFault) in try count(context, by: .score) },
        "zlexcount": { context throws(RedisFault) in try count(context, by: .name) },
        "zrange": { context throws(RedisFault) in try range(context, by: nil) },
        "zrangebyscore": { context throws(RedisFault) in try range(context, by: .score) },
        "zrangebylex": { context throws(RedisFault) in try range(context, by: .name) },
        "zrevrange": { context throws(RedisFault) in try range(context, by: .rank, reversed: true) },
        "zrevrangebyscore": { context throws(RedisFault) in try range(context, by: .score, reversed: true) },
        "zrevrangebylex": { context throws(RedisFault) in try range(context, by: .name, reversed: true) },
        "zremrangebyrank": { context throws(RedisFault) in try removeRange(context, by: .rank, as: .zremrangebyrank) },
        "zremrangebyscore": { context throws(RedisFault) in try removeRange(context, by: .score, as: .zremrangebyscore) },
        "zremrangebylex": { context throws(RedisFault) in try removeRange(context, by: .name, as: .zremrangebylex) },
        "zpopmin": { context throws(RedisFault) in try pop(context, at: .front) },
        "zpopmax": { context throws(RedisFault) in try pop(context, at: .back) },
        "bzpopmin": { context throws(RedisFault) in try popOrWait(context, at: .front) },
        "bzpopmax": { context throws(RedisFault) in try popOrWait(context, at: .back) },
        "zmpop": { context throws(RedisFault) in try popMany(context, blocks: false) },
        "bzmpop": { context throws(RedisFault) in try popMany(context, blocks: true) },
        "zunion": { context throws(RedisFault) in try combine(context, .union) },
        "zinter": { context throws(RedisFault) in try combine(context, .intersection) },
        "zdiff": { context throws(RedisFault) in try combine(context, .difference) },
        "zunionstore": { context throws(RedisFault) in try combine(context, .union, storingAs: .zunionstore) },
        "zinterstore": { context throws(RedisFault) in try combine(context, .intersection, storingAs: .zinterstore) },
        "zdiffstore": { context throws(RedisFault) in try combine(context, .difference, storingAs: .zdiffstore) },
    ]

    static func set(_ context: Context) throws(RedisFault) -> SortedSet? { try SortedSet(at: context.key(1), in: context) }

    private static func scores(_ context: Context) throws(RedisFault) {
        let set = try set(context)
        context.reply.array(context.count - 2)
        for index in 2..<context.count { context.reply(score: try set?.score(of: context[index])) }
    }

    private static func rank(_ context: Context, from side: Side) throws(RedisFault) {
        guard context.count <= 4 else { throw .arity(context.name) }
        let withScore: Bool = context.count == 4
        guard !withScore || context[3].means("withscore") else { throw .syntax }
        guard let set = try set(context), let score = try set.score(of: context[2]) else {
            return withScore ? context.reply.nullArray() : context.reply.null()
        }
        let rank = try set.byScore.rank(of: set.key(score, context[2]))
        if withScore { context.reply.array(2) }
        context.reply.integer(side == .front ? rank : try set.count - 1 - rank)
        if withScore { context.reply(score: score) }
    }

    private static func count(_ context: Context, by kind: Bounds.Kind) throws(RedisFault) {
        let bounds = try Bounds(kind, 2, 3, context)
        guard let set = try set(context) else { return context.reply.integer(0) }
        context.reply.integer(try bounds.ranks(in: set).count)
    }

    private static func range(_ context: Context, by kind: Bounds.Kind?, reversed: Bool = false) throws(RedisFault) {
        let query = try RangeQuery(context, by: kind, reversed: reversed)
        guard let set = try set(context) else { return context.reply.array(0) }
        let ranks = try query.ranks(in: set)
        context.beginElements(ranks.count, paired: query.hasScores)
        try context.replyInPieces(ranks, of: set.byScore, reversed: query.isReversed) { item throws(RedisFault) in
            if query.hasScores { context.beginPair() }
            context.reply.bulk(try set.member(of: item))
            if query.hasScores { context.reply(score: set.score(of: item)) }
        }
    }

    private static func storeRange(_ context: Context) throws(RedisFault) {
        let query = try RangeQuery(context, stores: true)
        var elements: [SortedSet.Element] = []
        if let set = try SortedSet(at: context.key(2), in: context) { elements = try set.elements(in: query.ranks(in: set)) }
        if query.isReversed { elements.reverse() }
        try SortedSet.store(elements, at: context.target(1), as: .zrangestore, in: context, isCounted: query.isByRank)
    }

    private static func sample(_ context: Context) throws(RedisFault) {
        let sample = try Sample(context, option: "withscores")
        guard let set = try set(context) else { return sample.replyNothing() }
        try sample.reply(from: set.byScore) { item throws(RedisFault) in
            context.reply.bulk(try set.member(of: item))
            if sample.hasValues { context.reply(score: set.score(of: item)) }
        }
    }

    private static func scan(_ context: Context) throws(RedisFault) {
        var scan = try Scan(context)
        guard let set = try set(context) else { return scan.reply() }
        if set.head.isLarge {
            return try scan.reply(from: set.byMember) { context.text(ofScannedScore: set.score(ofIndexed: $0)) }
        }
        try scan.readOptions()
        try set.forEach(in: 0..<set.count) { member, score throws(RedisFault) in
            try scan.offer(member) { context.text(ofScore: score) }
        }
        scan.reply()
    }
}
