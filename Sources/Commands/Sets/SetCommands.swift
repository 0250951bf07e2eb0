import TorcModel
import TorcRedis

enum SetCommands {
    static let table: [String: Handler] = [
        "sadd": add, "srem": remove, "smove": move, "spop": pop, "smismember": containsMany, "smembers": all,
        "srandmember": sample, "sscan": scan, "sintercard": countCommon,
        "scard": { context throws(RedisFault) in context.reply.integer(try set(context)?.count ?? 0) },
        "sismember": { context throws(RedisFault) in context.reply(flag: try set(context)?.contains(context[2]) ?? false) },
        "sinter": { context throws(RedisFault) in try combine(context, .intersection) },
        "sunion": { context throws(RedisFault) in try combine(context, .union) },
        "sdiff": { context throws(RedisFault) in try combine(context, .difference) },
        "sinterstore": { context throws(RedisFault) in try store(context, .intersection, as: .sinterstore) },
        "sunionstore": { context throws(RedisFault) in try store(context, .union, as: .sunionstore) },
        "sdiffstore": { context throws(RedisFault) in try store(context, .difference, as: .sdiffstore) },
    ]

    private static func set(_ context: Context) throws(RedisFault) -> MemberSet? {
        try MemberSet(at: context.key(1), in: context)
    }

    // MARK: Changing

    private static func add(_ context: Context) throws(RedisFault) {
        let set = try MemberSet(orNewAt: context.key(1), in: context)
        try set.prepare(forCount: context.count - 2, startingWith: context[2])
        var added = 0
        for index in 2..<context.count where try set.add(context[index]) { added += 1 }
        if added > 0 { set.head.note(.sadd) }
        context.reply.integer(added)
    }

    private static func remove(_ context: Context) throws(RedisFault) {
        guard let set = try set(context) else { return context.reply.integer(0) }
        var removed = 0
        for index in 2..<context.count where try set.members.remove(context[index]) { removed += 1 }
        if removed > 0 { set.head.didRemove(.srem, leaving: try set.count) }
        context.reply.integer(removed)
    }

    private static func move(_ context: Context) throws(RedisFault) {
        guard let source = try set(context) else { return context.reply.integer(0) }
        let entry = try context.key(2)
        let found = try MemberSet(at: entry, in: context)
        guard entry != source.head.entry else { return context.reply(flag: try source.contains(context[3])) }
        guard try source.members.remove(context[3]) else { return context.reply.integer(0) }
        source.head.didRemove(.srem, leaving: try source.count)
        let target = found ?? MemberSet(newAt: entry, in: context)
        if try target.add(context[3]) { target.head.note(.sadd) }
        context.reply.integer(1)
    }

    private static func pop(_ context: Context) throws(RedisFault) {
        guard context.count <= 3 else { throw .syntax }
        let wanted = context.count == 3 ? try context.amount(2) : nil
        guard let set = try set(context), wanted != 0 else { return wanted == nil ? context.reply.null() : context.reply.set(0) }
        let total = try set.count
        guard total > 0 else { throw .damaged }
        let count = min(wanted ?? 1, total)
        if wanted != nil { context.reply.set(count) }
        if count == total {
            try set.forEach { context.reply.bulk($0) }
        } else {
            for taken in 0..<count {
                let place = try set.tree.place(at: context.draw(below: total - taken))
                context.reply.bulk(try set.members.name(of: place.item))
                try set.tree.remove(at: place)
            }
        }
        set.head.didRemove(.spop, leaving: total - count)
    }

    // MARK: Reading

    private static func containsMany(_ context: Context) throws(RedisFault) {
        let set = try set(context)
        context.reply.array(context.count - 2)
        for index in 2..<context.count { context.reply(flag: try set?.contains(context[index]) ?? false) }
    }

    private static func all(_ context: Context) throws(RedisFault) {
        guard let members = try set(context)?.members else { return context.reply.set(0) }
        let count = try members.tree.count
        context.reply.set(count)
        try context.replyInPieces(0..<count, of: members.tree) { item throws(RedisFault) in
            context.reply.bulk(try members.name(of: item))
        }
    }

    private static func sample(_ context: Context) throws(RedisFault) {
        guard context.count <= 3 else { throw .syntax }
        let sample = try Sample(context, option: "")
        guard let set = try set(context) else { return sample.replyNothing() }
        try sample.reply(from: set.tree) { item throws(RedisFault) in context.reply.bulk(try set.members.name(of: item)) }
    }

    private static func scan(_ context: Context) throws(RedisFault) {
        var scan = try Scan(context)
        guard let set = try set(context) else { return scan.reply() }
        try scan.reply(from: set.members) { _ in nil }
    }

    // MARK: Several sets

    private static func combine(_ context: Context, _ operation: Combination.Operation) throws(RedisFault) {
        var members = try Combination(operation, of: 1..<context.count, takesSorted: false, context).elements().map(\.member)
        if members.count <= MemberSet.numericCountMax, members.allSatisfy({ $0.integer != nil }) {
            members = members.compactMap(\.integer).sorted().map { context.decimal(Int($0)) }
        }
        context.reply.set(members.count)
        for member in members { context.reply.bulk(member) }
    }

    private static func store(_ context: Context, _ operation: Combination.Operation, as event: KeyEvent.Kind) throws(RedisFault)
    {
        let elements = try Combination(operation, of: 2..<context.count, takesSorted: false, context).elements()
        context.reply.integer(elements.count)
        guard !elements.isEmpty else { return context.delete(try context.target(1)) }
        let set = MemberSet(newAt: try context.target(1), in: context)
        for element in elements { try set.add(element.member) }
        set.head.note(event)
    }

    private static func countCommon(_ context: Context) throws(RedisFault) {
        let keys = try context.integer(1, atLeast: 1, or: "ERR numkeys should be greater than 0")
        guard keys <= context.count - 2 else { throw RedisFault("ERR Number of keys can't be greater than number of args") }
        let limit = try Combination.limit(from: 2 + keys, context)
        context.reply.integer(try Combination(.intersection, of: 2..<2 + keys, takesSorted: false, context).count(upTo: limit))
    }
}
