extension CommandPage {
    /// How it is typed: `LPOP key [count]`.
    package var usage: String {
        (name.uppercased().split(separator: "|").map(String.init) + CommandArgument.parse(words).map(\.usage)).joined(
            separator: " ")
    }

    /// The words that stand behind its name as they are.
    package var keywords: [String] {
        CommandArgument.parse(words).flatMap(\.keywords)
            + beneath.flatMap { [$0.name.dropFirst(name.count + 1).uppercased()] + $0.keywords }
    }
}

extension CommandArgument {
    fileprivate var usage: String {
        var text = parts.isEmpty ? name : parts.map(\.usage).joined(separator: kind == "oneof" ? "|" : " ")
        if let token { text = kind == "pure-token" ? token : "\(token) \(text)" }
        if isMultiple { text += " …" }
        return isOptional ? "[\(text)]" : text
    }

    fileprivate var keywords: [String] { (token.map { [$0] } ?? []) + parts.flatMap(\.keywords) }
}
