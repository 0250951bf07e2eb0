import TorcEngine
import TorcModel
import TorcRedis

/// MOVE and SWAPDB within one shard. Across shards they are a `Relocation`, and come here only to be refused or to do nothing.
enum DatabaseCommands {
    static func move(_ context: Context) throws(RedisFault) {
        guard case .move(_, let place)? = try Relocation(context.command, in: context.database) else { throw .sameObject }
        try context.enter(place.database)
        let (source, target): (DraftEntry, DraftEntry) = try (context.key(1), context.entry(of: context[1], in: place.database))
        guard let moved = context.draft.copy(of: source), !target.isThere else { return context.reply.integer(0) }
        try context.willCopy()
        let content: Content = try context.content(moved.content, of: source, for: target, keepsSource: false)
        context.draft.put(content, expiry: moved.expiry, at: target)
        context.draft.remove(source)
        context.draft.note(.moveFrom, of: source)
        context.draft.note(.new, of: target)
        context.draft.note(.moveTo, of: target)
        context.reply.integer(1)
    }

    static func swap(_ context: Context) throws(RedisFault) {
        guard case .swap(let one, let other)? = try Relocation(context.command, in: context.database) else {
            return context.reply.ok()
        }
        for database in [one, other] { try context.enter(database) }
        var moves: [(source: DraftEntry, target: DraftEntry, content: Content, expiry: Timestamp?)] = []
        for (origin, destination) in [(one, other), (other, one)] {
            try context.forEachPage(of: origin, withPrefix: []) { names, slot throws(RedisFault) in
                for name in names {
                    let (source, key): (DraftEntry, [UInt8]) = (context.draft.entry(name, in: slot), origin.key(of: name))
                    guard let entry = context.draft.copy(of: source) else { continue }
                    try context.willCopy()
                    guard context.draft.holds(destination.slot(of: key)) else { throw .crossSlot }
                    let target: DraftEntry = context.draft.entry(destination.name(of: key), in: destination.slot(of: key))
                    moves.append(
                        (
                            source, target, try context.content(entry.content, of: source, for: target, keepsSource: false),
                            entry.expiry
                        ))
                    try context.spend(bytes: 3_200 + entry.value.count)
                }
            }
        }
        for move in moves { context.draft.remove(move.source) }
        for move in moves { context.draft.put(move.content, expiry: move.expiry, at: move.target) }
        context.reply.ok()
    }
}
