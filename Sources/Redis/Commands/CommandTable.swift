import TorcProtocol
import TorcRequests

/// Every command that is served, and why others are not.
package enum CommandTable {
    package static let all: [CommandInfo] = {
        let tables = [
            SessionCommand.table, ScriptCommand.table, NodeCommand.table,
        ]
        var all: [CommandInfo] = []
        var place = 0
        for page in CommandPage.all {
            all.append(CommandInfo(page, tables.lazy.compactMap { $0[page.name] }.first ?? .data, place: place))
            place += 1 + page.beneath.count
        }
        return all
    }()

    /// Of all, each followed by those beneath it.
    package static let pages = CommandPage.all.flatMap { [$0] + $0.beneath }

    /// The first two pages are theirs.
    static func place(of command: PlainCommand) -> Int { command.isWrite ? 1 : 0 }

    private static let buckets = 1_024
    /// Open addressing; most places are free.
    private static let byName: [(name: CommandName, place: Int)?] = {
        var table = [(name: CommandName, place: Int)?](repeating: nil, count: buckets)
        for (place, info) in all.enumerated() {
            guard let name = Array(info.name.utf8).withUnsafeBytes(CommandName.init) else { continue }
            var index = name.hash % buckets
            while table[index] != nil { index = (index + 1) % buckets }
            table[index] = (name, place)
        }
        return table
    }()

    package static func find(_ word: ArraySlice<UInt8>) -> CommandInfo? { word.withUnsafeBytes { find($0) } }

    package static func find(_ command: RESPCommand) -> CommandInfo? {
        var info: CommandInfo?
        command.withWord(0) { info = find($0) }
        return info?.isContainer == true ? memoryReport(for: command) ?? info : info
    }

    /// MEMORY USAGE runs in the slot of its key, but the client's node answers MEMORY STATS and DOCTOR.
    private static let memoryReport: CommandInfo? = all.first { $0.name == "memory" }.map {
        CommandInfo($0.page, .node(.memory), place: $0.place)
    }

    private static func memoryReport(for command: RESPCommand) -> CommandInfo? {
        guard command.count == 2, command.slice(0).means("memory") else { return nil }
        return command.slice(1).means("stats") || command.slice(1).means("doctor") ? memoryReport : nil
    }

    package static func find(_ word: UnsafeRawBufferPointer) -> CommandInfo? {
        guard let name = CommandName(word) else { return nil }
        var index = name.hash % buckets
        while let item = byName[index] {
            if item.name == name { return all[item.place] }
            index = (index + 1) % buckets
        }
        return nil
    }

    /// - Parameter name: of a command, or of one beneath it: `client|id`.
    static func findPage(_ name: ArraySlice<UInt8>) -> CommandPage? {
        guard let bar = name.firstIndex(of: UInt8(ascii: "|")) else { return find(name)?.page }
        return find(name[..<bar])?.page(beneath: name[(bar + 1)...])
    }

    package static func unknownInScript(_ command: RESPCommand) -> RedisFault {
        RedisFault("ERR Unknown Redis command called from script" + (Unsupported.reason(command.nameText).map { " " + $0 } ?? ""))
    }

    /// In Redis's words, and where Redis has the command, why Torc has not.
    package static func unknown(_ command: RESPCommand) -> RedisFault {
        var text = Array("ERR unknown command '".utf8) + command.slice(0).printed(upTo: 128)
        text += Array("', with args beginning with: ".utf8)
        var shown = 0
        for index in 1..<max(command.count, 1) where shown < 128 {
            let word = command.slice(index).printed(upTo: 128 - shown)
            text += Array("'".utf8) + word + Array("' ".utf8)
            shown += word.count + 3
        }
        if let reason = Unsupported.reason(command.nameText) { text += Array(reason.utf8) }
        return RedisFault(bytes: text)
    }
}
