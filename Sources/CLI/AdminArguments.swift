import TorcAdmin
import TorcConsole
import TorcModel
import TorcSnapshot

/// Reads an admin operation from the command line. A few have a more convenient syntax here than the one that nodes read.
enum AdminArguments {
    private static let dryRun = "-dry-run"

    /// - Parameter name: in capitals.
    static func read(_ name: String, _ words: [[UInt8]]) throws(UsageError) -> AdminOperation {
        switch name {
        case "REPLICAS": return try replicas(words)
        case "MOVE": return try move(words)
        case "UNPIN": return try unpin(words)
        case "LEAVE": return try leave(words)
        case "FORGET": return try forget(words)
        default:
            do throws(BadCommand) {
                if let operation = try AdminOperation.read(words: [name] + words.map(text)) { return operation }
            } catch { throw UsageError(error.reason) }
            let usage: String? = AdminOperation.usages.first { $0.hasPrefix("\(name) ") }
            throw UsageError(usage.map { "usage: \($0)" } ?? "\(name) takes no arguments")
        }
    }

    private static func text(_ word: [UInt8]) -> String { String(word: word) }

    private static func replicas(_ words: [[UInt8]]) throws(UsageError) -> AdminOperation {
        let usage = UsageError("usage: REPLICAS [n [-when-possible] [-dry-run]]")
        guard let first = words.first else { return .settings(.replicas) }
        let flags = words.dropFirst().map { text($0).lowercased() }
        guard let count = Int(text(first)), Set(flags).count == flags.count,
            flags.allSatisfy({ ["-when-possible", dryRun].contains($0) })
        else { throw usage }
        return operation(for: .replicas(count, whenPossible: flags.contains("-when-possible")), flags)
    }

    private static func move(_ words: [[UInt8]]) throws(UsageError) -> AdminOperation {
        let usage = UsageError("usage: MOVE slot|key id, or MOVE slot|key -copies id,id,…; also with -dry-run")
        var rest = words.dropFirst().map(text)
        let flags = rest.filter { $0.lowercased() == dryRun }
        rest.removeAll { $0.lowercased() == dryRun }
        guard let place = words.first, flags.count <= 1, rest.count == 1 || rest.count == 2 && rest[0].lowercased() == "-copies",
            let names = rest.last?.split(separator: ",").map(String.init), !names.isEmpty, rest.count == 2 || names.count == 1
        else { throw usage }
        var nodes: [NodeID] = []
        for name in names { nodes.append(try PlanQuestion.node(name)) }
        return operation(for: .pin(.init(slot: slot(place), nodes: nodes)), flags)
    }

    private static func unpin(_ words: [[UInt8]]) throws(UsageError) -> AdminOperation {
        let flags = words.dropFirst().map { text($0).lowercased() }
        guard let place = words.first, flags.isEmpty || flags == [dryRun] else {
            throw UsageError("usage: UNPIN slot|key [-dry-run]")
        }
        return operation(for: .pin(.init(slot: slot(place), nodes: [])), flags)
    }

    private static func operation(for change: SettingsChange, _ flags: [String]) -> AdminOperation {
        flags.contains { $0.lowercased() == dryRun } ? .plan(.settings(change)) : .change(change)
    }

    /// A number is one of a slot; the slot of a key that looks like one is that of `{key}`.
    private static func slot(_ word: [UInt8]) -> Slot { Int(text(word)).flatMap { Slot($0) } ?? Slot(key: word) }

    private static func forget(_ words: [[UInt8]]) throws(UsageError) -> AdminOperation {
        let names = words.map(text).filter { $0 != "-even-if-alive" }
        guard names.count == 1, words.count <= 2, !names[0].contains(" ") else {
            throw UsageError("usage: FORGET id [-even-if-alive]")
        }
        return .forget(id: names[0], evenIfAlive: words.count == 2)
    }

    private static func leave(_ words: [[UInt8]]) throws(UsageError) -> AdminOperation {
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
