import TorcConsole
import TorcSnapshot

/// What follows SECRET.
enum SecretQuestion: Equatable {
    case new(path: String)
    case status
    case change(path: String, skipsDead: Bool)

    /// - Returns: nil where help is asked for.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> SecretQuestion? {
        let texts = words.map(String.init(word:))
        let flags = texts.filter { $0.hasPrefix("-") }.map { $0.drop { $0 == "-" } }
        let operands = texts.filter { !$0.hasPrefix("-") }
        if flags.contains("help") || flags.contains("h") { return nil }
        switch (operands.first?.lowercased(), operands.count, flags) {
        case ("new", 2, []): return .new(path: operands[1])
        case ("status", 1, []): return .status
        case ("change", 2, []), ("change", 2, ["skip-dead"]): return .change(path: operands[1], skipsDead: !flags.isEmpty)
        default: throw UsageError("usage: SECRET NEW file | SECRET STATUS | SECRET CHANGE file [-skip-dead]")
        }
    }
}
