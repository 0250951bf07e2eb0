import TorcModel

/// Commands that change a ring, or say what that would move.
extension Command {
    private static let dryRun = "-dry-run"

    static func replicas(_ words: [[UInt8]]) throws(UsageError) -> Command {
        let usage = UsageError("usage: REPLICAS [n [-when-possible] [-dry-run]]")
        guard let first = words.first else { return .replicas }
        let flags = words.dropFirst().map { text($0).lowercased() }
        guard let count = Int(text(first)), Set(flags).count == flags.count,
            flags.allSatisfy({ ["-when-possible", dryRun].contains($0) })
        else { throw usage }
        return command(for: .replicas(count, whenPossible: flags.contains("-when-possible")), flags)
    }

    static func ringSetting(_ words: [[UInt8]]) throws(UsageError) -> Command {
        guard !words.isEmpty else { return .ring }
        let change: SettingsChange?
        do throws(BadCommand) { change = try SettingsChange.read(["RING"] + words.map(text)) } catch {
            throw UsageError(error.reason)
        }
        guard let change else { throw UsageError("usage: RING [key=value …]") }
        return .settings(change)
    }

    static func move(_ words: [[UInt8]]) throws(UsageError) -> Command {
        let usage = UsageError("usage: MOVE slot|key id, or MOVE slot|key -copies id,id,…; also with -dry-run")
        var rest = words.dropFirst().map(text)
        let flags = rest.filter { $0.lowercased() == dryRun }
        rest.removeAll { $0.lowercased() == dryRun }
        guard let place = words.first, flags.count <= 1, rest.count == 1 || rest.count == 2 && rest[0].lowercased() == "-copies",
            let names = rest.last?.split(separator: ",").map(String.init), !names.isEmpty, rest.count == 2 || names.count == 1
        else { throw usage }
        var nodes: [NodeID] = []
        for name in names { nodes.append(try PlanQuestion.node(name)) }
        return command(for: .pin(.init(slot: slot(place), nodes: nodes)), flags)
    }

    static func unpin(_ words: [[UInt8]]) throws(UsageError) -> Command {
        let flags = words.dropFirst().map { text($0).lowercased() }
        guard let place = words.first, flags.isEmpty || flags == [dryRun] else {
            throw UsageError("usage: UNPIN slot|key [-dry-run]")
        }
        return command(for: .pin(.init(slot: slot(place), nodes: [])), flags)
    }

    private static func command(for change: SettingsChange, _ flags: [String]) -> Command {
        flags.contains { $0.lowercased() == dryRun } ? .plan(.settings(change)) : .settings(change)
    }

    /// A number is one of a slot; the slot of a key that looks like one is that of `{key}`.
    private static func slot(_ word: [UInt8]) -> Slot { Int(text(word)).flatMap { Slot($0) } ?? Slot(key: word) }

    static func leave(_ words: [[UInt8]]) throws(UsageError) -> Command {
        let flags = words.map(text).filter { $0.hasPrefix("-") }
        let names = words.map(text).filter { !$0.hasPrefix("-") }
        guard names.count == 1, flags.count <= 1 else { throw UsageError("usage: LEAVE id [-dry-run | -cancel]") }
        let node = try PlanQuestion.node(names[0])
        switch flags.first?.lowercased() {
        case nil: return .leave(node, isCancelled: false)
        case "-cancel": return .leave(node, isCancelled: true)
        case dryRun: return .plan(.leave(node))
        default: throw UsageError("usage: LEAVE id [-dry-run | -cancel]")
        }
    }
}
