import TorcBase
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

/// MOVE and SWAPDB.
enum DatabaseCommands {
    static func move(_ context: Context) throws(RedisFault) {
        guard case .move(_, let place)? = try Relocation(context.command, in: context.database) else { throw .sameObject }
        let other: Database = try context.enter(place.database)
        context.allowLargeMove()
        let (source, target): (DraftEntry, DraftEntry) = try (
            context.key(1), context.entryIgnoringValue(of: context[1], in: other)
        )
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
        guard case .swap(let first, let second)? = try Relocation(context.command, in: context.database) else {
            return context.reply.ok()
        }
        let (one, other): (Database, Database) = try (context.enter(first), context.enter(second))
        if let scanner = (context.view as? CrossSlotView)?.scanner {
            // Both databases wait while their keys are fetched, so too many are refused before that.
            let sizes: [UInt64] = [one, other].compactMap { scanner.census(of: $0)?.bytes }
            guard sizes.count == 2 else { return context.reply.ok() }
            guard sizes[0] &+ sizes[1] <= Limits.relocationBytesMax else { throw RedisFault(.relocationTooLarge) }
            context.allowLargeMove()
        }
        var moves: [(source: DraftEntry, target: DraftEntry, content: Content, expiry: Timestamp?)] = []
        for (origin, destination, names) in try [
            (one, other, context.allNames(of: one)), (other, one, context.allNames(of: other)),
        ] {
            for (name, slot) in names {
                let (source, key): (DraftEntry, [UInt8]) = (context.draft.entry(name, in: slot), origin.key(of: name))
                try context.spend(bytes: 3_200 + source.bytes.count)
                guard let entry = context.draft.copy(of: source) else { continue }
                try context.willCopy()
                guard context.draft.holds(destination.slot(of: key)) else { throw .crossSlot }
                let target: DraftEntry = context.draft.entry(destination.name(of: key), in: destination.slot(of: key))
                let content: Content = try context.content(entry.content, of: source, for: target, keepsSource: false)
                moves.append((source, target, content, entry.expiry))
            }
        }
        for move in moves { context.draft.remove(move.source) }
        for move in moves { context.draft.put(move.content, expiry: move.expiry, at: move.target) }
        context.reply.ok()
    }
}
