import TorcBase
import TorcProtocol
import TorcRequests

/// COMMAND: what commands there are.
package enum CommandCommand {
    /// - Parameters:
    ///   - command: of as many words as its page says.
    ///   - offered: the commands of the client's port.
    package static func write(_ command: RESPCommand, among offered: [CommandPage] = CommandPage.all, to writer: inout RESPWriter)
        throws(RedisFault)
    {
        func find(_ name: ArraySlice<UInt8>) -> CommandPage? {
            let wanted: String = name.prefix(128).text.lowercased()
            let outer: Substring = wanted.prefix { $0 != "|" }
            let page: CommandPage? = offered.first { $0.name == outer }
            return outer == wanted ? page : page?.beneath.first { $0.name == wanted }
        }
        guard command.count > 1 else { return writeAll(offered, to: &writer) }
        let name = command.slice(1)
        let others = (2..<max(command.count, 2)).map { command.slice($0) }
        if name.means("help") {
            writer.simples(Help.text(of: "COMMAND"))
        } else if name.means("count") {
            writer.integer(offered.count)
        } else if name.means("info") {
            if others.isEmpty { return writeAll(offered, to: &writer) }
            writer.array(others.count)
            for other in others {
                if let page = find(other) { page.writeInformation(to: &writer) } else { writer.null() }
            }
        } else if name.means("docs") {
            let pages = others.isEmpty ? offered : others.compactMap(find)
            writer.map(pages.count)
            for page in pages { page.writeDocumentation(to: &writer) }
        } else if name.means("list") {
            writer.bulks(try list(command, offered.flatMap { [$0] + $0.beneath }))
        } else {
            try writeKeys(of: command, withFlags: name.means("getkeysandflags"), to: &writer)
        }
    }

    private static func writeAll(_ offered: [CommandPage], to writer: inout RESPWriter) {
        writer.array(offered.count)
        for page in offered { page.writeInformation(to: &writer) }
    }

    /// Names, also of what is beneath others.
    private static func list(_ command: RESPCommand, _ pages: [CommandPage]) throws(RedisFault) -> [String] {
        guard command.count > 2 else { return pages.map(\.name) }
        guard command.count == 5, command.slice(2).means("filterby") else { throw .syntax }
        let value = command.slice(4).text.lowercased()
        if command.slice(3).means("pattern") {
            return pages.map(\.name).filter { Glob.matches(Array(value.utf8), Array($0.utf8)) }
        } else if command.slice(3).means("aclcat") {
            return pages.filter { $0.categories.contains("@" + value) }.map(\.name)
        } else if command.slice(3).means("module") {
            return []
        }
        throw .syntax
    }

    private static func writeKeys(
        of command: RESPCommand, withFlags: Bool, to writer: inout RESPWriter
    ) throws(RedisFault) {
        let inner = RESPCommand((2..<command.count).map { command[$0] })
        guard let page = CommandTable.find(inner.slice(0))?.page(of: inner) else {
            throw RedisFault("ERR Invalid command specified")
        }
        guard !page.keys.isEmpty, page.group != .pubsub else { throw RedisFault("ERR The command has no key arguments") }
        guard page.accepts(count: inner.count) else {
            throw RedisFault("ERR Invalid number of arguments specified for command")
        }
        let keys = page.keys.flatMap { range in range.keys(of: inner).map { ($0, range.flags(in: inner)) } }
        guard !keys.isEmpty || page.flags.contains("no_mandatory_keys") else {
            throw RedisFault("ERR Invalid arguments specified for command")
        }
        writer.array(keys.count)
        for (key, flags) in keys {
            if withFlags { writer.array(2) }
            writer.bulk(key)
            if withFlags { writer.words(flags) }
        }
    }
}
