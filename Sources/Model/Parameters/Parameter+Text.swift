/// Parameters as operators write them.
extension Parameter {
    /// The value that resets a setting.
    package static let resetWord: String = "default"

    /// Redis's units, and the binary ones of Torc's flags.
    private static let units: [String: UInt64] = [
        "": 1, "b": 1, "k": 1_000, "m": 1_000_000, "g": 1_000_000_000, "kb": 1 << 10, "mb": 1 << 20, "gb": 1 << 30, "tb": 1 << 40,
        "kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40,
    ]

    /// - Throws: what the value must be, in Redis's words.
    package init(_ key: Key, text: String) throws(BadCommand) {
        let text: String = text.lowercased()
        self.init(key, text == Self.resetWord ? nil : try Self.value(of: key.name, text))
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
    package var valueText: String {
        guard let value else { return Self.resetWord }
        let number: UInt8 = UInt8(clamping: value)
        return switch key.name {
        case .policy: EvictionPolicy(rawValue: number)?.name ?? "\(value)"
        case .durability: Durability(rawValue: number)?.name ?? "\(value)"
        case .clusterCommands: ClusterCommands(number: value).rawValue
        case .maxmemory, .samples, .lfuLogFactor, .lfuDecayTime, .scriptTimeLimit, .idleTimeout, .keepAlive: "\(value)"
        }
    }

    private static func value(of name: Name, _ text: String) throws(BadCommand) -> UInt64 {
        switch name {
        case .maxmemory:
            guard let bytes = bytes(text), name.range.contains(bytes) else {
                throw BadCommand("argument must be a memory value, such as 100mb or 2gb")
            }
            return bytes
        case .policy:
            guard let policy = EvictionPolicy(name: text) else { throw notOne(of: EvictionPolicy.allCases.map(\.name)) }
            return UInt64(policy.rawValue)
        case .durability:
            guard let durability = Durability(name: text) else { throw notOne(of: Durability.allCases.map(\.name)) }
            return UInt64(durability.rawValue)
        case .clusterCommands:
            guard let choice = ClusterCommands(rawValue: text) else { throw notOne(of: ClusterCommands.allCases.map(\.rawValue)) }
            return choice.number
        case .samples, .lfuLogFactor, .lfuDecayTime, .scriptTimeLimit, .idleTimeout, .keepAlive:
            guard let number = Int64(text) else { throw BadCommand("argument couldn't be parsed into an integer") }
            guard let value = UInt64(exactly: number), name.range.contains(value) else {
                throw BadCommand("argument must be between \(name.range.lowerBound) and \(name.range.upperBound) inclusive")
            }
            return value
        }
    }

    private static func bytes(_ text: String) -> UInt64? {
        let digits: Substring = text.prefix { $0.isASCII && $0.isNumber }
        guard let count = UInt64(digits), let unit = units[String(text[digits.endIndex...])] else { return nil }
        let (bytes, overflows): (UInt64, Bool) = count.multipliedReportingOverflow(by: unit)
        return overflows ? nil : bytes
    }

    private static func notOne(of names: [String]) -> BadCommand {
        BadCommand("argument(s) must be one of the following: \(names.joined(separator: ", "))")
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
