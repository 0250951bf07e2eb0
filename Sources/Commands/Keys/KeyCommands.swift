import TorcEngine
import TorcModel
import TorcRedis

/// Commands on keys of any type.
enum KeyCommands {
    static let table: [String: Handler] = [
        "del": { context throws(RedisFault) in try count(context) { context.delete($0) } },
        "unlink": { context throws(RedisFault) in try count(context) { context.delete($0) } },
        "exists": { context throws(RedisFault) in try count(context) { _ in } },
        "touch": { context throws(RedisFault) in try count(context) { context.view?.touch($0) } },
        "type": { context throws(RedisFault) in
            let entry: DraftEntry = try context.peek(context[1], needsValue: false)
            context.reply.simple(entry.isThere ? entry.head?.typeName ?? "string" : "none")
        },
        "rename": { context throws(RedisFault) in
            _ = try rename(context, replaces: true)
            context.reply.ok()
        },
        "renamenx": { context throws(RedisFault) in context.reply(flag: try rename(context, replaces: false)) },
        "copy": copy, "move": DatabaseCommands.move, "swapdb": DatabaseCommands.swap,
    ]

    private static func count(_ context: Context, _ each: (DraftEntry) -> Void) throws(RedisFault) {
        var found: Int = 0
        for index in 1..<context.count {
            try context.spend()
            let entry: DraftEntry = try context.peek(context[index], needsValue: false)
            if entry.isThere { found += 1 }
            each(entry)
        }
        context.reply.integer(found)
    }

    /// Within a slot, a collection's pages stay where they are; only its head moves.
    private static func rename(_ context: Context, replaces: Bool) throws(RedisFault) -> Bool {
        let (source, target): (DraftEntry, DraftEntry) = try (context.key(1), context.target(2))
        guard let moved = context.draft.copy(of: source) else { throw .noSuchKey }
        guard source != target, replaces || !target.isThere else { return false }
        try context.willRewrite(source)
        context.draft.put(
            try context.content(moved.content, of: source, for: target, keepsSource: false), expiry: moved.expiry, at: target)
        context.draft.remove(source)
        context.draft.note(.new, of: target)
        context.draft.note(.renameFrom, of: source)
        context.draft.note(.renameTo, of: target)
        return true
    }

    private static func copy(_ context: Context) throws(RedisFault) {
        let options: CopyOptions = try CopyOptions(context.command)
        var other: Database?
        if let named = options.database, named.number != context.database.number { other = try context.enter(named) }
        if let other {
            context.allowLargeMove()
            if let reason = context.view?.memoryRefusal(in: other) { throw RedisFault(.full(reason)) }
        }
        let source: DraftEntry = try context.key(1)
        let target: DraftEntry =
            if let other { try context.entryIgnoringValue(of: context[2], in: other) } else { try context.target(2) }
        guard source != target else { throw .sameObject }
        guard let original = context.draft.copy(of: source), options.replaces || !target.isThere else {
            return context.reply.integer(0)
        }
        let content: Content = try context.content(original.content, of: source, for: target, keepsSource: true)
        context.draft.put(content, expiry: original.expiry, at: target)
        // Redis deletes what a copy replaces, so the key is always new.
        context.draft.note(.new, of: target)
        context.draft.note(.copyTo, of: target)
        context.reply.integer(1)
        try context.spend(bytes: content.bytes.count)
    }
}

extension RedisFault {
    static let sameObject: RedisFault = RedisFault("ERR source and destination objects are the same")
}
