import TorcModel

/// What an operator wants of the ring's settings (`RingSettings`), whatever the ring has now.
package enum SettingsChange: Equatable, Sendable {
    /// - Parameter whenPossible: also where there are too few nodes yet.
    case replicas(Int, whenPossible: Bool = false)
    /// No nodes: the slot is to be where the rules of placement say.
    case pin(RingSettings.Pin)
    case parameter(Parameter)
    /// `sharding=auto`. There is no way back.
    case automaticSharding
    /// An empty name prefers no zone.
    case leaderZone(String)
    case drain(NodeID, isDrained: Bool)
    /// Changes that `RING` takes as `name=value`, made in one step.
    case several([SettingsChange])

    /// All of `changes` in one step.
    package init(all changes: [SettingsChange]) { self = changes.count == 1 ? changes[0] : .several(changes) }
}

extension SettingsChange {
    /// As an operator's command: the form that nodes read.
    package var command: String {
        switch self {
        case .replicas(let count, let whenPossible): "REPLICAS \(count)" + (whenPossible ? " -when-possible" : "")
        case .parameter(let parameter): "RING \(parameter.assignment)"
        case .automaticSharding: "RING sharding=auto"
        case .leaderZone(let zone): "RING \(LeaderRules.assignment(ofZone: zone))"
        case .drain(let node, let isDrained): "\(isDrained ? "DRAIN" : "UNDRAIN") \(node)"
        case .several(let changes): (["RING"] + changes.map(\.assignment)).joined(separator: " ")
        case .pin(let pin) where pin.nodes.isEmpty: "UNPIN \(pin.slot)"
        case .pin(let pin): "PIN \(pin.slot) \(pin.nodes.map(\.text).joined(separator: " "))"
        }
    }

    private var assignment: String {
        if case .replicas(let count, _) = self { "replicas=\(count)" } else { String(command.dropFirst("RING ".count)) }
    }

    /// - Parameter words: of a command.
    /// - Returns: nil: it is another command.
    /// - Throws: why that cannot be, whatever the ring has.
    package static func read(_ words: [String]) throws(BadCommand) -> SettingsChange? {
        let rest = Array(words.dropFirst())
        switch words.first?.uppercased() {
        case "REPLICAS" where rest.count == 1 || rest.dropFirst().map({ $0.lowercased() }) == ["-when-possible"]:
            guard let count = Int(rest[0]), Parameter.replicas.type.admits(UInt64(clamping: count)) else {
                throw BadCommand("a key has 1 to \(RingSettings.replicasMax) copies, not \(rest[0]); nothing was changed")
            }
            return .replicas(count, whenPossible: rest.count == 2)
        case "PIN" where rest.count > 1, "UNPIN" where rest.count == 1: return .pin(try pin(rest[0], Array(rest.dropFirst())))
        case "DRAIN" where rest.count == 1, "UNDRAIN" where rest.count == 1:
            guard let node = NodeID(rest[0]) else {
                throw BadCommand("there is no active node \(rest[0]) in this ring; nothing was changed")
            }
            return .drain(node, isDrained: words[0].uppercased() == "DRAIN")
        case "RING" where !rest.isEmpty:
            return SettingsChange(all: try rest.map { word throws(BadCommand) in try assignment(word) }.compactMap(\.self))
        default: return nil
        }
    }

    private static func assignment(_ word: String) throws(BadCommand) -> SettingsChange? {
        do throws(BadCommand) {
            if let parameter = try Parameter(assignment: word) { return .parameter(parameter) }
        } catch { throw BadCommand("\(error.reason); nothing was changed") }
        let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        if parts.count == 2, parts[0].lowercased() == Parameter.replicas.text { return try read(["REPLICAS", parts[1]]) }
        if parts.count == 2, parts[0].lowercased() == "sharding" {
            guard parts[1].lowercased() != "auto" else { return .automaticSharding }
            throw BadCommand("sharding can only be changed to auto, not to \(parts[1]); nothing was changed")
        }
        if parts.count == 2, parts[0].lowercased() == LeaderRules.zoneSetting {
            return .leaderZone(LeaderRules.zone(in: parts[1]))
        }
        let names: [String] =
            Parameter.Name.ofRing.map(\.text) + [LeaderRules.zoneSetting] + Parameter.Name.ofDatabase.map { "dbN.\($0.text)" }
        throw BadCommand(
            "it is replicas=N or name=value for one of \(names.joined(separator: ", ")), not \(word); nothing was changed")
    }

    private static func pin(_ word: String, _ names: [String]) throws(BadCommand) -> RingSettings.Pin {
        guard let slot = Int(word).flatMap({ Slot($0) }) else {
            throw BadCommand("a slot is a number from 0 to \(Slot.count - 1), not \(word); nothing was changed")
        }
        var nodes: [NodeID] = []
        for name in names {
            guard let node = NodeID(name) else {
                throw BadCommand("there is no active node \(name) in this ring; nothing was changed")
            }
            guard !nodes.contains(node) else { throw BadCommand("\(name) is named twice; nothing was changed") }
            nodes.append(node)
        }
        return RingSettings.Pin(slot: slot, nodes: nodes)
    }
}
