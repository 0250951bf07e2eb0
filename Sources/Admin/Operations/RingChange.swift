import TorcModel

/// A change of a ring that somebody thinks of.
package enum RingChange: Equatable, Sendable {
    /// None beyond what is under way.
    case none
    case join(NodeID, weight: Int = 1, zone: String = "")
    case leave(NodeID)
    case settings(SettingsChange)
}

extension RingChange {
    private static let name = "PLAN"
    /// Behind the command that would make the change.
    private static let dryRun = "-dry-run"
    package static let usage = "\(name) [-join id [-weight n] [-zone name] | -leave id]"

    /// As an operator's command: the form that nodes read.
    package var command: String {
        switch self {
        case .none: Self.name
        case .join(let node, let weight, let zone):
            "\(Self.name) -join \(node) -weight \(weight)" + (zone.isEmpty ? "" : " -zone \(zone)")
        case .leave(let node): "\(Self.name) -leave \(node)"
        case .settings(let change): "\(change.command) \(Self.dryRun)"
        }
    }

    /// - Returns: nil: it is another command.
    /// - Throws: how it should be, or why it cannot be.
    package static func read(_ command: String) throws(BadCommand) -> RingChange? {
        let parts = Array(command.utf8).split(separator: UInt8(ascii: " "))
        let words = parts.map { String(decoding: $0, as: UTF8.self) }
        guard words.first?.uppercased() == name else {
            return words.last?.lowercased() == dryRun ? try change(by: words.dropLast()) : nil
        }
        if words.count == 1 { return RingChange.none }
        guard words.count >= 3, let node = NodeID(words[2]) else { throw badPlan }
        switch words[1].lowercased() {
        case "-leave" where words.count == 3: return .leave(node)
        case "-join": return try join(node, words[3...], in: command, ends: parts.map(\.endIndex))
        default: throw badPlan
        }
    }

    private static var badPlan: BadCommand { BadCommand("usage: \(usage)") }

    private static func change(by words: [String]) throws(BadCommand) -> RingChange {
        if let change = try SettingsChange.read(words) { return .settings(change) }
        guard words.count == 2, words[0].uppercased() == "LEAVE", let node = NodeID(words[1]) else {
            throw BadCommand("\(dryRun) is for REPLICAS n, PIN, UNPIN and LEAVE id")
        }
        return .leave(node)
    }

    /// The name of a zone may have spaces: it is the rest.
    /// - Parameter ends: the byte offset in `command` at which each of its words ends.
    private static func join(
        _ node: NodeID, _ flags: ArraySlice<String>, in command: String, ends: [Int]
    ) throws(BadCommand) -> RingChange {
        var rest = flags
        var weight = 1
        if rest.first?.lowercased() == "-weight" {
            guard let number = rest.dropFirst().first.flatMap({ Int($0) }) else { throw badPlan }
            weight = number
            rest = rest.dropFirst(2)
        }
        guard !rest.isEmpty else { return .join(node, weight: weight) }
        guard rest.first?.lowercased() == "-zone", rest.count > 1 else { throw badPlan }
        let zone = command.utf8.dropFirst(ends[rest.startIndex] + 1)
        return .join(node, weight: weight, zone: String(decoding: zone, as: UTF8.self))
    }
}
