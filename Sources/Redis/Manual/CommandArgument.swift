/// A word that a command takes, or some that belong together, as COMMAND DOCS tells of them.
///
/// They are written as manuals write them: `key [expiration(EX seconds:integer|KEEPTTL)]`.
///
///     name, name:kind     a word; it is a `string` where nothing is said, and `key` is a key
///     NAME, name=NAME     a word that stands there as it is; followed by another one, it introduces that one
///     name(a b), (a|b)    all of these, one of these
///     [a], a...           it may be missing, it may come several times
///     NAME a...!          each time with the word that introduces it
///     a#1                 of which `KeyPositions` it is, where not of the next
struct CommandArgument: Equatable {
    var name: String
    var kind: String
    /// The word that introduces it, or that it is.
    var token: String?
    var isOptional = false
    var isMultiple = false
    var repeatsToken = false
    var keyPositions: Int?
    var parts: [CommandArgument] = []

    static func parse(_ text: String) -> [CommandArgument] {
        guard !text.isEmpty else { return [] }
        var reader = Reader(rest: text[...])
        return reader.list().items
    }
}

private struct Reader {
    var rest: Substring

    mutating func list() -> (items: [CommandArgument], isChoice: Bool) {
        var items = [item()]
        var isChoice = false
        while let separator = rest.first, separator == " " || separator == "|" {
            rest.removeFirst()
            isChoice = isChoice || separator == "|"
            items.append(item())
        }
        return (items, isChoice)
    }

    private mutating func item() -> CommandArgument {
        if take("[") {
            var inner = item()
            _ = take("]")
            inner.isOptional = true
            return inner
        }
        var item = word()
        if take("(") {
            let (parts, isChoice) = list()
            _ = take(")")
            item.kind = isChoice ? "oneof" : "block"
            item.parts = parts
        }
        if take("#") { item.keyPositions = rest.popFirst()?.wholeNumberValue }
        if take("...") { (item.isMultiple, item.repeatsToken) = (true, take("!")) }
        return item
    }

    private mutating func word() -> CommandArgument {
        let word = rest.prefix { !" |()[].#".contains($0) }
        rest = rest[word.endIndex...]
        let halves = word.split(separator: "=", maxSplits: 1)
        if let token = halves.last, halves.count == 2 || token.allSatisfy({ $0.isUppercase || $0 == "-" }) {
            if halves.count == 1, take(" ") {
                var introduced = item()
                introduced.token = String(token)
                return introduced
            }
            return CommandArgument(name: halves[0].lowercased(), kind: "pure-token", token: String(token))
        }
        guard let colon = word.lastIndex(of: ":") else {
            return CommandArgument(name: String(word), kind: word == "key" || word == "pattern" ? String(word) : "string")
        }
        return CommandArgument(name: String(word[..<colon]), kind: String(word[word.index(after: colon)...]))
    }

    private mutating func take(_ text: String) -> Bool {
        guard rest.hasPrefix(text) else { return false }
        rest.removeFirst(text.count)
        return true
    }
}
