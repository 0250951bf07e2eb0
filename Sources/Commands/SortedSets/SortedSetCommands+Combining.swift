import TorcModel
import TorcRedis

extension SortedSetCommands {
    /// Those that follow their count.
    private static func keys(countedAt index: Int, _ context: Context) throws(RedisFault) -> Range<Int> {
        let count = try context.integer(index)
        guard count > 0 else {
            throw RedisFault("ERR at least 1 input key is needed for '\(context.name)' command")
        }
        guard count < context.count - index else { throw .syntax }
        return index + 1..<index + 1 + count
    }

    static func countCommon(_ context: Context) throws(RedisFault) {
        let keys = try keys(countedAt: 1, context)
        let combination = try Combination(.intersection, of: keys, takesSorted: true, context)
        context.reply.integer(try combination.count(upTo: Combination.limit(from: keys.upperBound, context)))
    }

    static func combine(_ context: Context, _ operation: Combination.Operation, storingAs event: KeyEvent.Kind? = nil)
        throws(RedisFault)
    {
        let keys = try keys(countedAt: event == nil ? 1 : 2, context)
        var combination = try Combination(operation, of: keys, takesSorted: true, context)
        var (index, hasScores) = (keys.upperBound, false)
        while index < context.count {
            let word = context[index]
            index += 1
            if operation != .difference, word.means("weights"), index + keys.count <= context.count {
                for source in 0..<keys.count {
                    combination.sources[source].weight = try context.double(
                        index, or: RedisFault("ERR weight value is not a float"))
                    index += 1
                }
            } else if operation != .difference, word.means("aggregate"), index < context.count {
                combination.aggregate = try aggregate(context[index])
                index += 1
            } else if event == nil, word.means("withscores") {
                hasScores = true
            } else {
                throw .syntax
            }
        }
        let elements = try sorted(combination.elements(), context)
        if let event { return try SortedSet.store(elements, at: context.target(1), as: event, in: context) }
        context.beginElements(elements.count, paired: hasScores)
        for (member, score) in elements {
            try context.spend(4)
            if hasScores { context.beginPair() }
            context.reply.bulk(member)
            if hasScores { context.reply(score: score) }
        }
    }

    private static func aggregate(_ word: Bytes) throws(RedisFault) -> Combination.Aggregate {
        if word.means("sum") { .sum } else if word.means("min") { .min } else if word.means("max") { .max } else { throw .syntax }
    }

    private static func sorted(_ elements: [SortedSet.Element], _ context: Context) throws(RedisFault) -> [SortedSet.Element] {
        do {
            return try elements.sorted {
                try context.spend()
                return $0.score != $1.score ? $0.score < $1.score : $0.member.order(to: $1.member) < 0
            }
        } catch {
            // `sorted` forgets the type of what is thrown.
            throw error as? RedisFault ?? RedisFault(.procedureTooSlow)
        }
    }
}
