import TorcRequests

/// Words of a command that are keys, and what it does to them.
package struct KeyPositions: Sendable {
    enum Search: Equatable {
        case fixed
        /// The word at `first` is no key, but says how many follow it.
        case counted
        /// The word behind this one, from `first` on.
        case behind(String)
        /// The first half of what follows STREAMS.
        case streams
        /// Those of SORT's BY and GET, which no word names.
        case patterns
        case storedBySort
    }

    /// What may be done with the value (`RO`, `RW`, `OW`: it is overwritten, `RM`: removed), then what is done.
    let flags: [String]
    package let first: Int
    /// Counted from `first`; negative: from the end.
    let last: Int
    package let step: Int
    let search: Search

    static func one(_ flags: String, at first: Int = 1) -> KeyPositions { KeyPositions(flags, first, 0, 1) }
    static func all(_ flags: String, from first: Int = 1, last: Int = -1) -> KeyPositions { KeyPositions(flags, first, last, 1) }
    /// A key, then what is for it, and so on.
    static func pairs(_ flags: String) -> KeyPositions { KeyPositions(flags, 1, -1, 2) }

    static func counted(_ flags: String, at first: Int, step: Int = 1) -> KeyPositions {
        KeyPositions(flags, first, 0, step, .counted)
    }
    static func streams(_ flags: String, from first: Int) -> KeyPositions { KeyPositions(flags, first, -1, 1, .streams) }
    static func patterns(_ flags: String) -> KeyPositions { KeyPositions(flags, 2, 0, 1, .patterns) }
    static func storedBySort(_ flags: String) -> KeyPositions { KeyPositions(flags, 2, 0, 1, .storedBySort) }

    static func one(_ flags: String, behind keyword: String, from first: Int) -> KeyPositions {
        KeyPositions(flags, first, 0, 1, .behind(keyword))
    }

    @inline(never)
    private init(_ flags: String, _ first: Int, _ last: Int, _ step: Int, _ search: Search = .fixed) {
        self.search = search
        self.flags = flags.split(separator: " ").map(String.init)
        self.first = first
        self.last = last
        self.step = step
    }

    /// As the older part of COMMAND INFO tells it: from the command's beginning.
    package var lastOfCommand: Int { last < 0 ? last : first + last }

    package func keys(of command: RESPCommand) -> [[UInt8]] {
        let words = words(of: command)
        return stride(from: words.lowerBound, to: words.upperBound, by: step).map { command[$0] }
    }

    /// Of which every `step`th is a key; empty also where the command is malformed.
    package func words(of command: RESPCommand) -> Range<Int> {
        guard first < command.count else { return 0..<0 }
        switch search {
        case .fixed: return fixedWords(among: command.count)
        case .counted:
            guard let count = command.slice(first).integer, (0...Int64((command.count - first - 1) / step)).contains(count) else {
                return 0..<0
            }
            return first + 1..<first + 1 + Int(count) * step
        case .streams:
            var index = 1
            while index < command.count, !command.slice(index).means("streams") {
                index += command.slice(index).means("group") ? 3 : 1
            }
            return index < command.count ? index + 1..<index + 1 + (command.count - index - 1) / 2 : 0..<0
        case .behind(let keyword): return word(behindLast: keyword, of: command)
        case .storedBySort: return word(behindLast: "STORE", of: command)
        case .patterns: return 0..<0
        }
    }

    func fixedWords(among count: Int) -> Range<Int> { first..<max(first, min((last < 0 ? count : first) + last + 1, count)) }

    /// A key or pattern that reads like the keyword is not taken for it.
    private func word(behindLast keyword: String, of command: RESPCommand) -> Range<Int> {
        var (index, found) = (first, 0..<0)
        while index + 1 < command.count {
            let word = command.slice(index)
            let stores = word.means("store") || word.means("storedist")
            if stores, word.text.uppercased() == keyword { found = index + 1..<index + 2 }
            index += stores || word.means("by") || word.means("get") ? 2 : 1
        }
        return found
    }

    /// Of a SET or DELEX it depends on the options whether the value is read, of a BITFIELD whether it is written.
    func flags(in command: RESPCommand) -> [String] {
        guard flags.last == "variable_flags" else { return flags }
        if command.slice(0).means("bitfield") {
            let writes = (2..<command.count).contains { command.slice($0).means("set") || command.slice($0).means("incrby") }
            return writes ? ["RW", "access", "update"] : ["RO", "access"]
        }
        if command.slice(0).means("delex") { return [command.count > 2 ? "RW" : "RM", "delete"] }
        let reads = command.count > 3 && (3..<command.count).contains { command.slice($0).means("get") }
        return reads ? ["RW", "access", "update"] : ["OW", "update"]
    }
}
