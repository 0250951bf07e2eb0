import TorcAdmin
import TorcBase
import TorcClient
import TorcModel

/// What all nodes of a ring go by, and what became of it, as people read it.
enum RingLines {
    private static let progress = "WATCH shows how far that has come"

    // MARK: Settings

    /// As RING takes them, and `db0`, which cannot be changed.
    static func all(of settings: TorcSettings) -> [String] {
        let layout: DatabaseLayout = settings.hasSingleDatabaseZero ? .single : .sharded
        var lines: [String] = ["\(Parameter.replicas.text)=\(settings.replicas)"] + settings.assignments
        // Released programs print the layout as the fourth line.
        lines.insert("\(Parameter.layout.text)=\(layout)", at: min(3, lines.count))
        return lines + (settings.isOneShard ? ["sharding=never"] : settings.shardsAutomatically ? ["sharding=auto"] : [])
            + [settings.leaderZone.map(LeaderRules.assignment)].compactMap(\.self)
    }

    static func replicas(of settings: TorcSettings) -> [String] {
        let source = settings.change.map { "change \($0) of the ring's settings" } ?? "each node's -replicas says so"
        return ["each key has \(copies(settings.replicas)): \(source)"]
    }

    static func pins(of settings: TorcSettings) -> [String] {
        settings.pins.isEmpty ? ["no slot is placed by hand"] : settings.pins.map { line(of: $0, settings) }
    }

    /// - Parameter settings: after the change.
    static func lines(of change: SettingsChange, _ settings: TorcSettings) -> [String] {
        switch change {
        case .replicas: return ["each key is to have \(copies(settings.replicas)); \(progress)"]
        case .parameter, .automaticSharding, .leaderZone, .several: return all(of: settings)
        case .drain(let node, let isDrained):
            return ["\(node) \(isDrained ? "is drained" : "may lead again"); STATUS -wait settled waits for the transfer"]
        case .pin(let pin):
            guard let placed = settings.pins.first(where: { settings.isOneShard || $0.slot.number == pin.slot.index }) else {
                return ["\(subject("slot \(pin.slot)", settings)) is to be where the rules say; \(progress)"]
            }
            return ["\(line(of: placed, settings)); \(progress)"]
        }
    }

    private static func copies(_ count: Int) -> String { "\(count) \(count == 1 ? "copy" : "copies")" }

    private static func subject(_ slot: String, _ settings: TorcSettings) -> String { settings.isOneShard ? "the shard" : slot }

    private static func line(of pin: TorcSettings.Pin, _ settings: TorcSettings) -> String {
        let others = pin.members.dropFirst().joined(separator: ", ")
        return "\(subject("slot \(pin.slot)", settings)) is to be led by \(pin.members.first ?? "-")"
            + (others.isEmpty ? "" : ", with copies on \(others)")
    }

    // MARK: History

    static func history(of history: TorcHistory) -> [String] {
        let flushes: [String] = history.flushes.map {
            VisibleText.line("\(Timestamp(milliseconds: $0.milliseconds).rfc3339)  \($0.command) by \($0.user) at \($0.address)")
        }
        return (history.changes.isEmpty ? ["nothing has changed yet"] : history.changes.map(line))
            + (flushes.isEmpty ? [] : ["", "flushes and swaps:"] + flushes)
    }

    static func past(of past: TorcPast) -> [String] {
        let pins = past.pins.isEmpty ? "" : "; placed by hand: \(past.pins.count) \(past.pins.count == 1 ? "slot" : "slots")"
        let rows = past.nodes.map { node in
            let member = node.member
            return [
                member.id, member.addr, member.zone.isEmpty ? "-" : member.zone, member.status, "\(member.weight)",
                "\(node.slots)", "\(node.leads)",
            ]
        }
        return [line(of: past.change), "each key has \(copies(past.replicas))\(pins)"]
            + Columns.lines([["NODE", "ADDRESS", "ZONE", "STATUS", "WEIGHT", "SLOTS", "LEADS"]] + rows, firstNumber: 4)
    }

    private static func line(of change: TorcChange) -> String {
        "\(change.number)  \(Timestamp(milliseconds: change.milliseconds).rfc3339)  \(change.cause)"
    }
}
