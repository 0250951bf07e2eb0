import TorcEngine
import TorcRedis

enum ListCommands {
    static let table: [String: Handler] = [
        "lpush": { context throws(RedisFault) in try push(context, at: .front, to: List(orNewAt: context.key(1), in: context)) },
        "rpush": { context throws(RedisFault) in try push(context, at: .back, to: List(orNewAt: context.key(1), in: context)) },
        "lpushx": { context throws(RedisFault) in try push(context, at: .front, to: list(context)) },
        "rpushx": { context throws(RedisFault) in try push(context, at: .back, to: list(context)) },
        "lpop": { context throws(RedisFault) in try pop(context, at: .front) },
        "rpop": { context throws(RedisFault) in try pop(context, at: .back) },
        "blpop": { context throws(RedisFault) in try popOrWait(context, at: .front) },
        "brpop": { context throws(RedisFault) in try popOrWait(context, at: .back) },
        "lmpop": { context throws(RedisFault) in try popMany(context, blocks: false) },
        "blmpop": { context throws(RedisFault) in try popMany(context, blocks: true) },
        "lmove": { context throws(RedisFault) in try move(context, from: Side(context[3]), to: Side(context[4])) },
        "blmove": { context throws(RedisFault) in try moveOrWait(context, from: Side(context[3]), to: Side(context[4])) },
        "rpoplpush": { context throws(RedisFault) in try move(context, from: .back, to: .front) },
        "brpoplpush": { context throws(RedisFault) in try moveOrWait(context, from: .back, to: .front) },
        "llen": { context throws(RedisFault) in context.reply.integer(try list(context)?.count ?? 0) },
        "lindex": get, "lrange": range, "lpos": positions, "lset": set, "linsert": insert, "lrem": remove, "ltrim": trim,
    ]

    static func list(_ context: Context) throws(RedisFault) -> List? { try List(at: context.key(1), in: context) }

    private static func push(_ context: Context, at side: Side, to list: List?) throws(RedisFault) {
        guard let list else { return context.reply.integer(0) }
        for index in 2..<context.count { try list.push(context[index], at: side) }
        list.head.note(side == .front ? .lpush : .rpush)
        context.reply.integer(try list.count)
    }

    private static func pop(_ context: Context, at side: Side) throws(RedisFault) {
        guard context.count <= 3 else { throw .arity(side == .front ? "lpop" : "rpop") }
        let wanted = context.count == 3 ? try context.amount(2) : nil
        guard let list = try list(context) else { return wanted == nil ? context.reply.null() : context.reply.nullArray() }
        guard let wanted else { return try take(1, from: list, at: side, context) }
        let count = min(wanted, try list.count)
        context.reply.array(count)
        if count > 0 { try take(count, from: list, at: side, context) }
    }

    private static func take(_ count: Int, from list: List, at side: Side, _ context: Context) throws(RedisFault) {
        for _ in 0..<count { try list.pop(at: side) { context.reply.bulk($0) } }
        list.head.didRemove(side == .front ? .lpop : .rpop, leaving: try list.count)
    }

    private static func popOrWait(_ context: Context, at side: Side) throws(RedisFault) {
        let pop = try Pop(blocking: .list, at: side, context)
        guard let source = try pop.source(List.self, context) else { return pop.replyNothing(context) }
        context.reply.array(2)
        context.reply.bulk(source.key)
        try take(1, from: source.from, at: side, context)
    }

    private static func popMany(_ context: Context, blocks: Bool) throws(RedisFault) {
        let pop = try Pop(many: .list, blocks: blocks, context)
        guard let source = try pop.source(List.self, context) else { return pop.replyNothing(context) }
        context.reply.array(2)
        context.reply.bulk(source.key)
        context.reply.array(source.count)
        try take(source.count, from: source.from, at: pop.side, context)
    }

    private static func move(_ context: Context, from: Side, to: Side) throws(RedisFault) {
        guard let source = try list(context) else { return context.reply.null() }
        let target = try List(orNewAt: context.key(2), in: context)
        let element = try source.pop(at: from) { context.joined($0) }
        try target.push(element, at: to)
        target.head.note(to == .front ? .lpush : .rpush)
        source.head.didRemove(from == .front ? .lpop : .rpop, leaving: try source.count)
        context.reply.bulk(element)
    }

    private static func moveOrWait(_ context: Context, from: Side, to: Side) throws(RedisFault) {
        if try Pop(blocking: .list, at: from, keys: 1..<2, context).source(List.self, context) != nil {
            try move(context, from: from, to: to)
        } else if context.wait == nil {
            context.reply.null()
        }
    }
}
