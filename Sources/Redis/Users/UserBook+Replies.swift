import TorcModel
import TorcProtocol
import TorcRequests

/// The subcommands of ACL that only look.
extension UserBook {
    package func writeNames(to writer: inout RESPWriter) { writer.bulks(all.map(\.name)) }

    package func writeList(to writer: inout RESPWriter) { writer.bulks(lines) }

    /// The lines of ACL LIST.
    package var lines: [[UInt8]] {
        all.map { user in
            let texts = user.rules.selectors.map(\.text)
            let others = texts.dropFirst().map { [UInt8(ascii: "(")] + $0 + [UInt8(ascii: ")")] }
            return ([Array("user".utf8), user.name, user.loginText, texts[0]] + others).line
        }
    }

    package func writeUser(_ name: [UInt8], to writer: inout RESPWriter) {
        guard let user = self[name] else { return writer.null() }
        writer.map(3 + user.rules.selectors[0].fields.count)
        writer.bulk("flags")
        writer.set(user.flags.count)
        for flag in user.flags { writer.bulk(flag) }
        writer.bulk("passwords")
        writer.bulks(user.passwords.map(\.text))
        user.rules.selectors[0].writeFields(to: &writer)
        writer.bulk("selectors")
        writer.array(user.rules.selectors.count - 1)
        for selector in user.rules.selectors.dropFirst() {
            writer.map(selector.fields.count)
            selector.writeFields(to: &writer)
        }
    }

    package func writeDryRun(_ command: RESPCommand, in database: Database, to writer: inout RESPWriter) throws(RedisFault) {
        guard let user = self[command[2]] else { throw RedisFault("ERR User '", command.slice(2), "' not found") }
        let tried = RESPCommand((3..<command.count).map { command[$0] })
        guard let place = CommandTable.find(tried)?.place(of: tried) else {
            throw RedisFault("ERR Command '", tried.slice(0), "' not found")
        }
        guard CommandTable.pages[place].accepts(count: tried.count) else { throw .arity(CommandTable.pages[place].name) }
        if let text = user.rules.denial(of: tried, at: place, in: database)?.explanation(for: user.name) {
            writer.bulk(text)
        } else {
            writer.ok()
        }
    }

    package static func writeCategories(_ command: RESPCommand, to writer: inout RESPWriter) throws(RedisFault) {
        guard command.count > 2 else { return writer.bulks(CommandPage.categoryOrder) }
        guard !command.slice(2).means("all"), let members = CommandSet.named["@" + command.slice(2).lowercased[...].text] else {
            throw RedisFault("ERR Unknown category '", command.slice(2), "'")
        }
        writer.bulks(CommandTable.pages.indices.filter(members.contains).map { CommandTable.pages[$0].name })
    }
}

extension RuleSelector {
    fileprivate var fields: [(name: String, words: [[UInt8]])] {
        let usual: [(name: String, words: [[UInt8]])] = [
            ("commands", commands.words), ("keys", keyWords), ("channels", channelWords),
        ]
        return databases.allowsAll ? usual : usual + [("databases", databases.words)]
    }

    fileprivate func writeFields(to writer: inout RESPWriter) {
        for (name, words) in fields {
            writer.bulk(name)
            writer.bulk(words.line)
        }
    }
}
