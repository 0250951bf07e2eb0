import TorcModel
import TorcRequests

/// A command that is served: what COMMAND says of it, and what it does.
package final class CommandInfo: Sendable {
    package enum Kind: Sendable {
        /// It runs in the slot of its keys, by its `Handler`.
        case data
        /// EVAL and its kin.
        case script(ScriptCommand)
        /// Of the connection.
        case session(SessionCommand)
        /// Of the node, or of the whole ring.
        case node(NodeCommand)

        package var isData: Bool { if case .data = self { true } else { false } }
    }

    package let page: CommandPage
    package let name: String
    /// How many words with its name; negative: at least as many.
    package let arity: Int
    package let kind: Kind
    /// How its replies are merged if its keys are in several slots. Nil: it is never split.
    package let merge: CommandBundle.Merge?
    /// The distance between two of its keys, if keys and their values fill all arguments; otherwise 1.
    package let keyStep: Int
    /// Whether it may name a second database: MOVE, COPY and SWAPDB.
    package let mayRelocate: Bool
    /// FLUSHDB, FLUSHALL and SWAPDB.
    package let replacesDatabases: Bool
    /// Whether it creates nothing but strings, and neither waits nor replies in pieces.
    package let isOnStrings: Bool
    /// Whether what it does is said by its first argument.
    package let isContainer: Bool
    package let isWrite: Bool
    /// Whether it is refused where a member has no room.
    package let addsData: Bool
    package let mayWait: Bool
    /// Whether it is the same among other commands of a procedure as by itself.
    package let isForLists: Bool
    /// Whether its only key is its first argument.
    package let hasOneKey: Bool
    /// The argument that says how many keys follow, if it has no others.
    private let keyCountIndex: Int?
    /// XREAD and XREADGROUP.
    private let readsStreams: Bool
    package let isForScripts: Bool
    package let publishes: Bool
    /// Whether it gives work to other clients, who then look for what was written before it.
    package let handsOver: Bool
    /// Whether it may use keys that it does not name: SORT with BY or GET.
    package let hasHiddenKeys: Bool
    /// Of its page in `CommandTable.pages`; behind it come those beneath it.
    package let place: Int

    init(_ page: CommandPage, _ kind: Kind, place: Int) {
        self.page = page
        self.kind = kind
        self.place = place
        name = page.name
        arity = page.arity
        isWrite = page.has("write")
        addsData = page.flags.contains("denyoom")
        mayWait = page.flags.contains("blocking")
        hasOneKey =
            !page.flags.contains("movablekeys") && page.keys.count == 1 && page.keys[0].first == 1 && page.keys[0].last == 0
        keyCountIndex = page.keys.count == 1 && page.keys[0].search == .counted ? page.keys[0].first : nil
        readsStreams = page.keys.first?.search == .streams
        isForScripts = !page.flags.contains("noscript")
        publishes = ["publish", "spublish"].contains(page.name)
        handsOver = ["lpush", "rpush", "lpushx", "rpushx", "xadd", "zadd"].contains(page.name)
        hasHiddenKeys = ["sort", "sort_ro"].contains(page.name)
        isContainer = !page.beneath.isEmpty
        mayRelocate = ["copy", "move", "swapdb"].contains(page.name)
        replacesDatabases = ["flushdb", "flushall", "swapdb"].contains(page.name)
        switch kind {
        case .data, .script: isForLists = !isContainer && !mayRelocate
        case .node, .session: isForLists = false
        }
        isOnStrings = if case .data = kind { !Self.collectionCommands.contains(page.name) } else { false }
        merge = Self.merges[page.name]
        keyStep = page.keys.first { $0.search == .fixed }?.step ?? 1
    }

    private static let collectionCommands: Set<String> = Set(CommandPage.collections.map(\.name))
    private static let merges: [String: CommandBundle.Merge] = [
        "mget": .values, "mset": .ok, "del": .sum, "unlink": .sum, "exists": .sum, "touch": .sum,
    ]

    /// GET and SET have the first two places in the table.
    package func isBareGetOrSet(argumentCount: Int) -> Bool { place < 2 && argumentCount == 2 + place }

    /// False for a SORT with BY or GET, and for a command that names a second database.
    func keepsToNamedKeys(with words: UnsafeBufferPointer<UnsafeRawBufferPointer>) -> Bool {
        if hasHiddenKeys { return !words.dropFirst(2).contains { $0.means("by") || $0.means("get") } }
        return !mayRelocate || name == "copy" && !words.dropFirst(3).contains { $0.means("db") }
    }

    /// - Parameter script: the one that the command runs, if any.
    package func isWrite(running script: Script?) -> Bool {
        if case .script(let kind) = kind { !kind.isReadOnly && script?.isReadOnly == false } else { isWrite }
    }

    /// With half a pair, keys cannot be told from values.
    func checkPairs(of command: RESPCommand) throws(RedisFault) {
        guard keyStep == 1 || command.count % 2 == 1 else { throw .arity(name) }
    }

    package func accepts(count: Int) -> Bool { arity >= 0 ? count == arity : count >= -arity }

    /// The place of what a command asks of it.
    /// - Throws: where there is no such command beneath it, or its words are too many or too few.
    package func checkedPlace(of command: RESPCommand) throws(RedisFault) -> Int {
        guard command.count > 1 else { return place }
        guard let index = index(beneath: command.slice(1)) else {
            throw Unsupported.subcommand(command.slice(1), of: name)
        }
        guard page.beneath[index].accepts(count: command.count) else { throw .arity(page.beneath[index].name) }
        return place + 1 + index
    }

    /// The same, however many its words are; nil: there is no such command beneath it.
    package func place(of command: RESPCommand) -> Int? {
        isContainer && command.count > 1 ? index(beneath: command.slice(1)).map { place + 1 + $0 } : place
    }

    /// - Parameter name: in whatever case.
    func page(beneath name: ArraySlice<UInt8>) -> CommandPage? { index(beneath: name).map { page.beneath[$0] } }

    private func index(beneath name: ArraySlice<UInt8>) -> Int? {
        page.beneath.firstIndex {
            name.elementsEqual($0.name.utf8.dropFirst(self.name.utf8.count + 1), by: Self.isSameLetter)
        }
    }

    private static func isSameLetter(_ given: UInt8, _ lower: UInt8) -> Bool {
        (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(given) ? given | 0x20 == lower : given == lower
    }

    /// The page of what a command asks of it.
    package func page(of command: RESPCommand) -> CommandPage? {
        isContainer && command.count > 1 ? page(beneath: command.slice(1)) : page
    }

    /// The slot of the keys of a command that has enough words; nil: it names none.
    /// - Throws: where they are of several.
    package func slot(of command: RESPCommand, in database: Database) throws(RedisFault) -> Slot? {
        let reach: Reach? = try reach(of: command, in: database)
        guard reach?.spansSlots != true else { throw .crossSlot }
        return reach?.slot
    }

    /// The slot of a command's first key, and whether it names keys of others.
    package typealias Reach = (slot: Slot, spansSlots: Bool)

    /// Nil if the command names no key.
    package func reach(of command: RESPCommand, in database: Database) throws(RedisFault) -> Reach? {
        if let slot = database.slot { return (slot, false) }
        if hasOneKey || merge != nil && command.count == 1 + keyStep { return command.slot(of: 1).map { ($0, false) } }
        try checkPairs(of: command)
        if case .script = kind, command.count > ScriptCommand.firstKey, command.slice(2).means("1") {
            return command.slot(of: ScriptCommand.firstKey).map { ($0, false) }
        }
        let slots = keys(of: command).map { Slot(key: $0) }
        return slots.first.map { first in (first, slots.contains { $0 != first }) }
    }

    /// The same of words where they lie; nil: that takes more than a look.
    package func evidentSlot(of words: UnsafeBufferPointer<UnsafeRawBufferPointer>, in database: Database) -> Slot? {
        if let slot = database.slot { return slot }
        if hasOneKey || merge != nil && words.count == 1 + keyStep { return Slot(key: words[1]) }
        if readsStreams { return Self.onlyStream(in: words).map { Slot(key: $0) } }
        guard let index = keyCountIndex, words.count > index + 1, words[index].count == 1, words[index][0] == UInt8(ascii: "1")
        else { return nil }
        return Slot(key: words[index + 1])
    }

    /// As `mayWait`, but false for an XREAD or XREADGROUP that has no BLOCK.
    package func mayWait(with words: UnsafeBufferPointer<UnsafeRawBufferPointer>) -> Bool {
        mayWait && (!readsStreams || words.contains { $0.means("block") })
    }

    private static func onlyStream(in words: UnsafeBufferPointer<UnsafeRawBufferPointer>) -> UnsafeRawBufferPointer? {
        words.firstIndex { $0.means("streams") } == words.count - 3 ? words[words.count - 2] : nil
    }

    /// The keys of a command.
    package func keys(of command: RESPCommand) -> [[UInt8]] {
        page(of: command)?.keys.flatMap { $0.keys(of: command) } ?? []
    }

    /// Those of them that it may change.
    package func writtenKeys(of command: RESPCommand) -> [[UInt8]] {
        page(of: command)?.keys.filter { $0.flags.first != "RO" }.flatMap { $0.keys(of: command) } ?? []
    }
}

extension RESPCommand {
    func slot(of index: Int) -> Slot? {
        var slot: Slot?
        withWord(index) { slot = Slot(key: $0) }
        return slot
    }
}

extension CommandPage {
    /// It, or one beneath it.
    fileprivate func has(_ flag: String) -> Bool { flags.contains(flag) || beneath.contains { $0.has(flag) } }
}

extension CommandInfo: Equatable {
    package static func == (left: CommandInfo, right: CommandInfo) -> Bool { left === right }
}

extension CommandInfo {
    /// True for the commands that only a ring of one shard can run inside a script or transaction.
    package var usesOtherDatabases: Bool { if case .node(.flushAll) = kind { true } else { mayRelocate } }
}
