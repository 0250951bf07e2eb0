/// Parameters as operators write them.
extension Parameter {
    /// The value that resets a setting.
    package static let resetWord: String = "default"

    /// - Throws: what the value must be, in Redis's words.
    package init(_ key: Key, text: String) throws(BadCommand) {
        self.init(key, text.lowercased() == Self.resetWord ? nil : try key.name.spec.type.parse(text))
    }

    /// Reads `name=value`.
    /// - Returns: nil if the name is no parameter's.
    package init?(assignment: String) throws(BadCommand) {
        let parts: [Substring] = assignment.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, let key = Key(String(parts[0])) else { return nil }
        do { try self.init(key, text: String(parts[1])) } catch { throw BadCommand("\(assignment): \(error.reason)") }
    }

    package var assignment: String { "\(key.text)=\(valueText)" }

    /// As CONFIG GET shows it.
    package var valueText: String { value.map(key.name.spec.type.format) ?? Self.resetWord }

    /// As the ring's history describes it.
    package var summary: String {
        if case .boolean = key.name.spec.type { return "\(key.text) is \(value == 1 ? "on" : "off")" }
        return "\(key.text) is \(valueText.isEmpty ? "off" : valueText)"
    }
}

extension Parameter.Key {
    /// `maxmemory`, or `db1.maxmemory`.
    package var text: String { (database.map { "db\($0)." } ?? "") + name.text }

    package init?(_ text: String) {
        let parts: [Substring] = text.lowercased().split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        guard let name = Parameter.Name.allCases.first(where: { $0.text[...] == parts.last }) else { return nil }
        self.init(name, of: parts.count == 2 ? UInt8(parts[0].dropFirst(2)) : nil)
        guard exists, self.text == text.lowercased() else { return nil }
    }
}
