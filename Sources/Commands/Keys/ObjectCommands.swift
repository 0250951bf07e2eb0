import TorcEngine
import TorcModel
import TorcRedis

/// OBJECT and MEMORY. The command table has checked the subcommand and its number of arguments.
enum ObjectCommands {
    static let table: [String: Handler] = ["object": object, "memory": memory]

    /// About what the table needs for an entry besides its value.
    private static let entryBytes: Int = 64

    private static func object(_ context: Context) throws(RedisFault) {
        guard !context[1].means("help") else { return context.reply.simples(Help.text(of: "OBJECT")) }
        func peek() throws(RedisFault) -> DraftEntry { try context.peek(context[2]) }
        let entry: DraftEntry = if let view = context.view as? CrossSlotView { try view.inspecting(peek) } else { try peek() }
        guard entry.isThere else { return context.reply.null() }
        if context[1].means("freq") || context[1].means("idletime") { return try showUse(of: entry, context) }
        guard context[1].means("encoding") else { return context.reply.integer(1) }
        context.reply.bulk(try encoding(of: entry, context))
    }

    /// As in Redis, the policy decides which of the two may be asked for.
    private static func showUse(of entry: DraftEntry, _ context: Context) throws(RedisFault) {
        guard let view = context.view else { return context.reply.integer(0) }
        let isLFU: Bool = view.evictionPolicy(of: context.database).isLFU
        guard isLFU == context[1].means("freq") else {
            let state: String = isLFU ? "selected, idle time" : "not selected, access frequency"
            throw RedisFault(
                "ERR An LFU maxmemory policy is \(state) not tracked. Please note that when "
                    + "switching between policies at runtime LRU and LFU data will take some time to adjust.")
        }
        let use: KeyUse = view.use(of: entry)
        context.reply.integer(isLFU ? Int(use.frequency) : Int(clamping: use.idleMilliseconds / 1_000))
    }

    /// What Redis would choose with its default settings.
    private static func encoding(of entry: DraftEntry, _ context: Context) throws(RedisFault) -> String {
        guard let head = entry.head else {
            return entry.bytes.integer != nil ? "int" : entry.bytes.count <= 44 ? "embstr" : "raw"
        }
        if head.kind == .set, try MemberSet(at: entry, in: context)?.members.order == .inserted { return "listpack" }
        if head.kind == .list, let list = try List(at: entry, in: context), try fitsListpack(list) { return "listpack" }
        return head.encodingName
    }

    /// A listpack holds 8 KiB, with 7 bytes of its own and a length before and after each element.
    private static func fitsListpack(_ list: List) throws(RedisFault) -> Bool {
        var room: Int = (8 << 10) - 7
        guard try 2 * list.count <= room else { return false }
        try list.walk { item in
            room -= item.valueCount + (item.valueCount < 64 ? 2 : item.valueCount < 126 ? 3 : 4)
            return room >= 0
        }
        return room >= 0
    }

    private static func memory(_ context: Context) throws(RedisFault) {
        guard !context[1].means("help") else { return context.reply.simples(Help.text(of: "MEMORY")) }
        guard context[1].means("usage") else { throw .notForScripts }
        for index in stride(from: 3, to: context.count, by: 2) {
            guard context[index].means("samples"), index + 1 < context.count, try context.integer(index + 1) >= 0 else {
                throw .syntax
            }
        }
        let entry: DraftEntry = try context.peek(context[2])
        guard entry.isThere else { return context.reply.null() }
        context.reply.integer(entry.bytes.count + entryBytes + Int(min(entry.head?.pageBytes ?? 0, 1 << 60)))
    }
}
