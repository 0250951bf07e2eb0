import TorcEngine
import TorcRedis

/// Compare-and-delete, and the digest that can stand for a long value in a comparison.
enum ComparingCommands {
    static let table: [String: Handler] = ["delex": deleteIf, "delifeq": deleteIfEqual, "digest": digest]

    private static func deleteIf(_ context: Context) throws(RedisFault) {
        guard context.count == 2 || context.count == 4 else { throw .arity("delex") }
        let entry: DraftEntry = try context.key(1)
        guard entry.isThere, context.count == 4 else { return delete(entry, if: entry.isThere, context) }
        guard !entry.isOfOtherType else { throw RedisFault("ERR Key should be of string type if conditions are specified") }
        guard let comparison = Comparison(option: context[2], operand: 3) else {
            throw RedisFault("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE")
        }
        delete(entry, if: try comparison.holds(for: entry, in: context), context)
    }

    private static func deleteIfEqual(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.key(1)
        delete(entry, if: try Comparison(equalTo: 2).holds(for: entry, in: context), context)
    }

    private static func delete(_ entry: DraftEntry, if condition: Bool, _ context: Context) {
        if condition { context.delete(entry) }
        context.reply(flag: condition)
    }

    private static func digest(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.string(1)
        context.reply(element: entry.isThere ? try Comparison.digest(of: entry, in: context) : nil)
    }
}
