import TorcEngine
import TorcModel
import TorcRedis

extension SortedSetCommands {
    static func remove(_ context: Context) throws(RedisFault) {
        guard let set = try set(context) else { return context.reply.integer(0) }
        var removed = 0
        for index in 2..<context.count where try set.remove(context[index]) { removed += 1 }
        if removed > 0 { set.head.didRemove(.zrem, leaving: try set.count) }
        context.reply.integer(removed)
    }

    static func removeRange(_ context: Context, by kind: Bounds.Kind, as event: KeyEvent.Kind) throws(RedisFault) {
        let bounds = try Bounds(kind, 2, 3, context)
        guard let set = try set(context) else { return context.reply.integer(0) }
        let (ranks, count) = (try bounds.ranks(in: set), try set.count)
        context.reply.integer(ranks.count)
        guard !ranks.isEmpty else { return }
        if ranks.count < count { try set.remove(ranks: ranks) }
        set.head.didRemove(event, leaving: count - ranks.count)
    }

    static func pop(_ context: Context, at side: Side) throws(RedisFault) {
        guard context.count <= 3 else { throw .syntax }
        let wanted = context.count == 3 ? try context.amount(2) : 1
        guard let set = try set(context), wanted > 0 else { return context.reply.array(0) }
        let count = min(wanted, try set.count)
        let isNested = context.count == 3 && context.reply.version == .three
        context.reply.array(isNested ? count : count * 2)
        try take(count, from: set, at: side, isNested: isNested, context)
    }

    static func popOrWait(_ context: Context, at side: Side) throws(RedisFault) {
        let pop = try Pop(blocking: .zset, at: side, context)
        guard let source = try pop.source(SortedSet.self, context) else { return pop.replyNothing(context) }
        context.reply.array(3)
        context.reply.bulk(source.key)
        try take(1, from: source.from, at: side, isNested: false, context)
    }

    static func popMany(_ context: Context, blocks: Bool) throws(RedisFault) {
        let pop = try Pop(many: .zset, blocks: blocks, context)
        guard let source = try pop.source(SortedSet.self, context) else { return pop.replyNothing(context) }
        context.reply.array(2)
        context.reply.bulk(source.key)
        context.reply.array(source.count)
        try take(source.count, from: source.from, at: pop.side, isNested: true, context)
    }

    private static func take(_ count: Int, from set: SortedSet, at side: Side, isNested: Bool, _ context: Context)
        throws(RedisFault)
    {
        let total = try set.count
        for taken in 0..<count {
            let (member, score) = try set.remove(at: side == .front ? 0 : total - 1 - taken)
            if isNested { context.reply.array(2) }
            context.reply.bulk(member)
            context.reply(score: score)
        }
        set.head.didRemove(side == .front ? .zpopmin : .zpopmax, leaving: total - count)
    }
}
