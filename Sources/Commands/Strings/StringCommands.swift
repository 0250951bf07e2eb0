import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// Commands that read strings or change a part of one.
enum StringCommands {
    static let table: [String: Handler] = [
        "get": { context throws(RedisFault) in try context.reply(string: context.string(1)) },
        "strlen": { context throws(RedisFault) in context.reply.integer(try context.string(1).stringCount) },
        "getdel": getAndDelete, "mget": getMany, "append": append, "setrange": overwrite, "getrange": getRange,
        "substr": getRange,
    ]

    private static func getAndDelete(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.string(1)
        try context.reply(oldString: entry)
        context.delete(entry)
    }

    private static func getMany(_ context: Context) throws(RedisFault) {
        context.reply.array(context.count - 1)
        var total: Int = 0
        for index in 1..<context.count {
            let entry: DraftEntry = try context.key(index)
            let count: Int = entry.isOfOtherType ? 0 : entry.stringCount
            total += count
            guard total <= Limits.replyBytesMax else { throw RedisFault(.procedureTooLarge) }
            if entry.isOfOtherType { context.reply(element: nil) } else { try context.reply(string: entry) }
            try context.spend(bytes: count)
        }
    }

    private static func append(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.string(1)
        try write(context[2], into: entry, at: entry.stringCount, event: .append, context)
    }

    private static func overwrite(_ context: Context) throws(RedisFault) {
        let offset: Int = try context.integer(2)
        guard offset >= 0 else { throw RedisFault("ERR offset is out of range") }
        let entry: DraftEntry = try context.string(1)
        guard !context[3].isEmpty else { return context.reply.integer(entry.stringCount) }
        try write(context[3], into: entry, at: offset, event: .setrange, context)
    }

    private static func write(
        _ piece: Bytes, into entry: DraftEntry, at offset: Int, event: KeyEvent.Kind, _ context: Context
    ) throws(RedisFault) {
        let length: Int = try context.write(piece, into: entry, at: offset, event: event)
        context.reply.integer(length)
    }

    /// Unlike in a list, an end before the first byte stands for the first byte.
    private static func getRange(_ context: Context) throws(RedisFault) {
        let (first, last): (Int, Int) = try (context.integer(2), context.integer(3))
        let entry: DraftEntry = try context.string(1)
        guard first >= 0 || last >= 0 || first <= last else { return context.reply.bulk(Bytes.empty) }
        let range: Range<Int> = Range(first: first, last: max(last, -entry.stringCount), among: entry.stringCount)
        try context.expect(copyOf: range.count)
        try context.withBytes(of: entry, in: range) { context.reply.bulk($0) }
        try context.spend(bytes: range.count)
    }
}
