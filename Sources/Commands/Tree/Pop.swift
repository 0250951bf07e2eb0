import TorcBase
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

/// Which key a pop of a list or sorted set takes from, and what it waits for where there is none.
struct Pop {
    let kind: CollectionHead.Kind
    /// Among the words.
    let keys: Range<Int>
    let side: Side
    private(set) var count = 1
    /// Nil: it does not wait.
    private var milliseconds: UInt64?

    /// Its last word is its timeout.
    init(blocking kind: CollectionHead.Kind, at side: Side, keys: Range<Int>? = nil, _ context: Context) throws(RedisFault) {
        (self.kind, self.side, self.keys) = (kind, side, keys ?? 1..<context.count - 1)
        milliseconds = try Self.timeout(context.count - 1, context)
    }

    /// `[timeout] numkeys key… side [COUNT count]`
    init(many kind: CollectionHead.Kind, blocks: Bool, _ context: Context) throws(RedisFault) {
        let first = blocks ? 3 : 2
        let keyCount = try context.integer(first - 1, atLeast: 1, or: "ERR numkeys should be greater than 0")
        guard keyCount < context.count - first else { throw .syntax }
        (self.kind, keys) = (kind, first..<first + keyCount)
        let end = keys.upperBound
        side = kind == .list ? try Side(context[end]) : try Side(context[end], front: "min", back: "max")
        if end + 1 < context.count {
            guard end + 2 < context.count, context[end + 1].means("count") else { throw .syntax }
            count = try context.integer(end + 2, atLeast: 1, or: "ERR count should be greater than 0")
            guard end + 3 == context.count else { throw .syntax }
        }
        if blocks { milliseconds = try Self.timeout(1, context) }
    }

    private static func timeout(_ index: Int, _ context: Context) throws(RedisFault) -> UInt64 {
        let word = context[index]
        guard word.integer != nil || context.isDecimal(word), let seconds = context.lenientDouble(word) else {
            throw RedisFault("ERR timeout is not a float or out of range")
        }
        let milliseconds: Int64 = Int64(exactly: (seconds * 1_000).rounded(.up)) ?? (seconds < 0 ? .min : .max)
        try RedisFault.check(timeoutMilliseconds: milliseconds)
        // A hundred years are as good as no end, and no deadline overflows.
        return milliseconds / 1_000 > Limits.ttlSecondsMax ? 0 : UInt64(milliseconds)
    }

    /// The first key with elements that are not left to earlier waiters, and how many it may take of them.
    /// - Returns: nil where there is none; then `context.wait` is set if the command may wait.
    @inline(__always)
    func source<Source: Poppable>(_: Source.Type, _ context: Context) throws(RedisFault) -> (
        key: Bytes, from: Source, count: Int
    )? {
        for index in keys {
            try context.spend(4)
            let entry = try context.key(index)
            if context.attempt == .again, entry.head?.kind != kind { continue }
            guard let source = try Source(at: entry, in: context) else { continue }
            var free = try source.count
            if milliseconds != nil, context.waiters != nil { free -= context.waitersAhead(at: entry, purpose: [kind.rawValue]) }
            if free > 0 { return (context[index], source, min(count, free)) }
        }
        try wait(context)
        return nil
    }

    private func wait(_ context: Context) throws(RedisFault) {
        guard let milliseconds, context.attempt != .only else { return }
        var seen: Set<Wait.Line> = []
        let lines = try keys.map { index throws(RedisFault) in
            Wait.Line(name: Array(try context.key(index).name), purpose: [kind.rawValue])
        }
        context.wait = Wait(in: lines.filter { seen.insert($0).inserted }, milliseconds: milliseconds, toTry: context.command)
    }

    func replyNothing(_ context: Context) { if context.wait == nil { context.reply.nullArray() } }
}

protocol Poppable {
    init?(at entry: DraftEntry, in context: Context) throws(RedisFault)
    var count: Int { get throws(RedisFault) }
}
