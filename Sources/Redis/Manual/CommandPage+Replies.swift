import TorcProtocol

extension CommandPage {
    /// For COMMAND INFO.
    func writeInformation(to writer: inout RESPWriter) {
        writer.array(10)
        writer.bulk(name)
        writer.integer(arity)
        writer.words(flags)
        let fixed = keys.filter { $0.search == .fixed }
        writer.integer(fixed.first?.first ?? 0)
        writer.integer(fixed.last?.lastOfCommand ?? 0)
        writer.integer(fixed.first?.step ?? 0)
        writer.words(categories)
        writer.set(tips.count)
        for tip in tips { writer.bulk(tip) }
        writer.set(keys.count)
        for range in keys { range.write(to: &writer) }
        if beneath.isEmpty { writer.set(0) } else { writer.array(beneath.count) }
        for page in beneath { page.writeInformation(to: &writer) }
    }

    /// For COMMAND DOCS.
    func writeDocumentation(to writer: inout RESPWriter) {
        let arguments = CommandArgument.parse(words)
        writer.bulk(name)
        var texts = [("summary", summary), ("group", group.rawValue), ("complexity", cost)]
        if !since.isEmpty { texts.insert(("since", since), at: 1) }
        writer.map(texts.count + (deprecated == nil ? 0 : 3) + (arguments.isEmpty ? 0 : 1) + (beneath.isEmpty ? 0 : 1))
        writer.pairs(texts)
        if let deprecated {
            writer.bulk("doc_flags")
            writer.words(["deprecated"])
            writer.pairs([("deprecated_since", deprecated.since), ("replaced_by", deprecated.instead)])
        }
        var keysBefore = 0
        if !arguments.isEmpty { writer.arguments(arguments, &keysBefore) }
        guard !beneath.isEmpty else { return }
        writer.bulk("subcommands")
        writer.map(beneath.count)
        for page in beneath { page.writeDocumentation(to: &writer) }
    }
}

extension KeyPositions {
    fileprivate func write(to writer: inout RESPWriter) {
        writer.map(3)
        writer.bulk("flags")
        writer.words(flags)
        writer.bulk("begin_search")
        switch search {
        case .fixed, .counted: writer.search("index", [("index", first)])
        case .behind(let keyword): writer.search("keyword", keyword: keyword, [("startfrom", first)])
        case .streams: writer.search("keyword", keyword: "STREAMS", [("startfrom", first)])
        case .patterns, .storedBySort: writer.search("unknown", [])
        }
        writer.bulk("find_keys")
        switch search {
        case .counted: writer.search("keynum", [("keynumidx", 0), ("firstkey", 1), ("keystep", step)])
        case .fixed, .behind, .streams:
            writer.search("range", [("lastkey", last), ("keystep", step), ("limit", search == .streams ? 2 : 0)])
        case .patterns, .storedBySort: writer.search("unknown", [])
        }
    }
}

extension RESPWriter {
    /// Such as flags: in no order.
    mutating func words(_ words: [String]) {
        set(words.count)
        for word in words { simple(word) }
    }

    fileprivate mutating func pairs(_ pairs: [(String, String)]) {
        for (name, value) in pairs {
            bulk(name)
            bulk(value)
        }
    }

    fileprivate mutating func search(_ type: String, keyword: String? = nil, _ numbers: [(String, Int)]) {
        map(2)
        pairs([("type", type)])
        bulk("spec")
        map(numbers.count + (keyword == nil ? 0 : 1))
        if let keyword { pairs([("keyword", keyword)]) }
        for (name, number) in numbers {
            bulk(name)
            integer(number)
        }
    }

    /// - Parameter keysBefore: arguments that are keys; each has a `KeyPositions`.
    fileprivate mutating func arguments(_ list: [CommandArgument], _ keysBefore: inout Int) {
        bulk("arguments")
        array(list.count)
        for item in list {
            var flags = (item.isOptional ? ["optional"] : []) + (item.isMultiple ? ["multiple"] : [])
            if item.repeatsToken { flags.append("multiple_token") }
            let isKey = item.kind == "key" || item.keyPositions != nil
            map(3 + [isKey, item.token != nil, !flags.isEmpty].count { $0 })
            pairs([("name", item.name), ("type", item.kind)])
            if item.parts.isEmpty { pairs([("display_text", item.name)]) }
            if isKey {
                bulk("key_spec_index")
                integer(item.keyPositions ?? keysBefore)
                keysBefore += 1
            }
            if let token = item.token { pairs([("token", token)]) }
            if !flags.isEmpty {
                bulk("flags")
                words(flags)
            }
            if !item.parts.isEmpty { arguments(item.parts, &keysBefore) }
        }
    }
}
