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
            let entry: DraftEntry = try context.peek(context[1])
            context.reply.simple(entry.isThere ? entry.head?.typeName ?? "string" : "none")
        },
        "rename": { context throws(RedisFault) in
            _ = try rename(context, replaces: true)
            context.reply.ok()
        },
        "renamenx": { context throws(RedisFault) in context.reply(flag: try rename(context, replaces: false)) },
        "copy": copy, "move": relocate, "swapdb": relocate,
    ]

    private static func count(_ context: Context, _ each: (DraftEntry) -> Void) throws(RedisFault) {
        var found: Int = 0
        for index in 1..<context.count {
            try context.spend()
            let entry: DraftEntry = try context.peek(context[index])
            if entry.isThere { found += 1 }
            each(entry)
        }
        context.reply.integer(found)
    }

    /// A collection's pages stay where they are; only its head moves.
    private static func rename(_ context: Context, replaces: Bool) throws(RedisFault) -> Bool {
        let (source, target): (DraftEntry, DraftEntry) = try (context.key(1), context.key(2))
        guard let moved = context.draft.copy(of: source) else { throw .noSuchKey }
        guard source != target, replaces || !target.isThere else { return false }
        try context.willRewrite(source)
        context.draft.put(moved.content, expiry: moved.expiry, at: target)
        context.draft.remove(source)
        context.draft.note(.new, of: target)
        context.draft.note(.renameFrom, of: source)
        context.draft.note(.renameTo, of: target)
        return true
    }

    private static func copy(_ context: Context) throws(RedisFault) {
        let options: CopyOptions = try CopyOptions(context.command)
        guard (options.database ?? context.database).number == context.database.number else { throw .otherDatabase }
        let (source, target): (DraftEntry, DraftEntry) = try (context.key(1), context.key(2))
        guard source != target else { throw .sameObject }
        guard let original = context.draft.copy(of: source), options.replaces || !target.isThere else {
            return context.reply.integer(0)
        }
        try context.expect(bytes: Int(clamping: original.content.head?.pageBytes ?? 0))
        guard let content = original.content.head?.id == nil ? original.content : context.view?.duplicate(original.content)
        else { throw RedisFault(.procedureTooLarge) }
        context.draft.put(content, expiry: original.expiry, at: target)
        // Redis deletes what a copy replaces, so the key is always new.
        context.draft.note(.new, of: target)
        context.draft.note(.copyTo, of: target)
        context.reply.integer(1)
        try context.spend(bytes: content.bytes.count + Int(clamping: source.head?.pageBytes ?? 0))
    }

    /// MOVE and SWAPDB come here only where they cannot become a `Relocation`: in a transaction or script, with a wrong argument,
    /// or with nothing to do.
    private static func relocate(_ context: Context) throws(RedisFault) {
        guard try Relocation(context.command, in: context.database) == nil else { throw .otherDatabase }
        guard context[0].means("swapdb") else { throw .sameObject }
        context.reply.ok()
    }
}

extension RedisFault {
    fileprivate static let sameObject: RedisFault = RedisFault("ERR source and destination objects are the same")
}
