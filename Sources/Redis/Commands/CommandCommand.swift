import TorcBase
import TorcModel
import TorcProtocol

/// COMMAND: what commands there are.
package enum CommandCommand {
    /// - Parameter command: of as many words as its page says.
    package static func write(_ command: RESPCommand, to writer: inout RESPWriter) throws(RedisFault) {
        guard command.count > 1 else { return writeAll(to: &writer) }
        let name = command.slice(1)
        let others = (2..<max(command.count, 2)).map { command.slice($0) }
        if name.means("help") {
            writer.simples(Help.text(of: "COMMAND"))
        } else if name.means("count") {
            writer.integer(CommandTable.all.count)
        } else if name.means("info") {
            if others.isEmpty { return writeAll(to: &writer) }
            writer.array(others.count)
            for other in others {
                if let page = CommandTable.findPage(other) { page.writeInformation(to: &writer) } else { writer.null() }
            }
        } else if name.means("docs") {
            let pages = others.isEmpty ? CommandTable.all.map(\.page) : others.compactMap(CommandTable.findPage)
            writer.map(pages.count)
            for page in pages { page.writeDocumentation(to: &writer) }
        } else if name.means("list") {
            writer.bulks(try list(command))
        } else {
            try writeKeys(of: command, withFlags: name.means("getkeysandflags"), to: &writer)
        }
    }

    private static func writeAll(to writer: inout RESPWriter) {
        writer.array(CommandTable.all.count)
        for info in CommandTable.all { info.page.writeInformation(to: &writer) }
    }

    /// Names, also of what is beneath others.
    private static func list(_ command: RESPCommand) throws(RedisFault) -> [String] {
        let pages = CommandTable.pages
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
