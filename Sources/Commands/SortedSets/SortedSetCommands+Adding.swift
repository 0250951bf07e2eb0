import TorcEngine
import TorcRedis

extension SortedSetCommands {
    private struct AddOptions {
        var onlyNew = false, onlyOld = false, onlyGreater = false, onlyLess = false, countsChanged = false
        var increments: Bool
        /// The word of the first score.
        var first = 2

        init(_ context: Context, increments: Bool) throws(RedisFault) {
            self.increments = increments
            while first < context.count, take(context[first]) { first += 1 }
            let left = context.count - first
            guard left > 0, left % 2 == 0 else { throw .syntax }
            if onlyNew, onlyOld { throw RedisFault("ERR XX and NX options at the same time are not compatible") }
            if onlyNew ? onlyGreater || onlyLess : onlyGreater && onlyLess {
                throw RedisFault("ERR GT, LT, and/or NX options at the same time are not compatible")
            }
            if self.increments, left > 2 { throw RedisFault("ERR INCR option supports a single increment-element pair") }
        }

        private mutating func take(_ word: Bytes) -> Bool {
            switch word {
            case _ where word.first ?? 0 <= UInt8(ascii: "9"): return false
            case _ where word.means("nx"): onlyNew = true
            case _ where word.means("xx"): onlyOld = true
            case _ where word.means("gt"): onlyGreater = true
            case _ where word.means("lt"): onlyLess = true
            case _ where word.means("ch"): countsChanged = true
            case _ where word.means("incr"): increments = true
            default: return false
            }
            return true
        }

        /// Nil: the member is to be left alone.
        func score(_ given: Double, over old: Double?) throws(RedisFault) -> Double? {
            guard let old else { return onlyOld ? nil : given }
            guard !onlyNew else { return nil }
            let score = increments ? old + given : given
            guard !score.isNaN else { throw RedisFault("ERR resulting score is not a number (NaN)") }
            return onlyGreater && score <= old || onlyLess && score >= old ? nil : score
        }
    }

    /// Whether a ZADD changes no score, and puts its new members at the end from which no blocked client pops.
    /// A member that is there already would be new to the next waiter, so repeating it is harmless only to those that have just blocked.
    static func addsBehind(_ promise: KeyPromise, _ context: Context) throws(RedisFault) -> Bool {
        let options: AddOptions = try AddOptions(context, increments: false)
        guard let set = try SortedSet(at: context.peek(context[1]), in: context) else { return true }
        let count: Int = try set.count
        for index in stride(from: options.first, to: context.count, by: 2) {
            try context.spend()
            let (member, old): (Bytes, Double?) = (context[index + 1], try set.score(of: context[index + 1]))
            guard old == nil || !promise.hasEarlierWaiters else { return false }
            guard let score = try options.score(context.double(index), over: old), score != old else { continue }
            let rank: Int = try set.byScore.rank(of: set.key(score, member))
            guard old == nil, !promise.popsFront || rank == count, !promise.popsBack || rank == 0 else { return false }
        }
        return true
    }

    static func add(_ context: Context, increments: Bool) throws(RedisFault) {
        let options = try AddOptions(context, increments: increments)
        let count = (context.count - options.first) / 2
        let scores = context.room(8 * count).bindMemory(to: Double.self, capacity: count)
        for pair in 0..<count {
            try context.spend()
            scores[pair] = try context.double(options.first + 2 * pair)
        }
        let entry = try context.key(1)
        var (added, changed, last) = (0, 0, Double?.none)
        if entry.isThere || !options.onlyOld {
            let set = try SortedSet(at: entry, in: context) ?? SortedSet(newAt: entry, in: context)
            try set.prepare(forCount: count)
            for pair in 0..<count {
                let found = try set.find(context[options.first + 2 * pair + 1])
                last = try options.score(scores[pair], over: found.score)
                guard let last, last != found.score else { continue }
                try set.set(found, to: last)
                changed += 1
                if found.score == nil { added += 1 }
            }
            if changed > 0 { set.head.note(options.increments ? .zincr : .zadd) }
        }
        if options.increments {
            context.reply(score: last)
        } else {
            context.reply.integer(options.countsChanged ? changed : added)
        }
    }
}
