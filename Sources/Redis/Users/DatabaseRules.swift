import TorcModel
import TorcRequests

/// The databases that a selector allows, as in Valkey 9.1: `alldbs`, `resetdbs` or `db=1,2`. Each rule replaces the previous one.
struct DatabaseRules: Sendable {
    /// The databases that a command uses.
    enum Use {
        case none, selected, all
        /// Those in its arguments: SELECT and SWAPDB.
        case named
        /// The selected one and a target.
        case move, copy

        init(_ page: CommandPage) {
            switch page.name {
            case "select", "swapdb": self = .named
            case "move": self = .move
            case "copy": self = .copy
            case "flushall": self = .all
            default:
                let hasKeys: Bool = page.keys.contains { !$0.flags.contains("not_key") }
                self = hasKeys || page.categories.contains(where: ["@read", "@write", "@keyspace"].contains) ? .selected : .none
            }
        }
    }

    /// Sorted. Nil allows all databases.
    private var numbers: [Int64]?

    var allowsAll: Bool { numbers == nil }

    /// Empty if all are allowed, so that clients of Redis can read the user.
    var words: [[UInt8]] {
        guard let numbers else { return [] }
        let rule: String = numbers.isEmpty ? "resetdbs" : "db=" + numbers.map { String($0) }.joined(separator: ",")
        return [Array(rule.utf8)]
    }

    mutating func apply(_ rule: ArraySlice<UInt8>) throws(RuleFault) {
        if rule.means("alldbs") { return numbers = nil }
        if rule.means("resetdbs") { return numbers = [] }
        guard rule.prefix(3).lowercased.elementsEqual("db=".utf8) else { throw .syntax }
        var found: Set<Int64> = []
        for text in rule.dropFirst(3).split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false) {
            guard let number = text.integer else { throw .syntax }
            guard number >= 0, number <= Int32.max else { throw .databaseOutOfRange }
            found.insert(number)
        }
        numbers = found.sorted()
    }

    func allows(_ database: Database) -> Bool { numbers?.contains(Int64(database.number)) ?? true }

    /// The index of the argument that names a forbidden database, or 0 if the command uses one without naming it.
    func deniedArgument(of command: RESPCommand, in database: Database, _ use: Use) -> Int? {
        guard !allowsAll else { return nil }
        // The command itself refuses what is no database.
        func isDenied(_ index: Int) -> Bool { index < command.count && (try? allows(command.database(index))) == false }
        switch use {
        case .none: return nil
        case .all: return 0
        case .named: return command.count == 1 ? 0 : (1..<command.count).first(where: isDenied)
        case .selected: break
        case .move: if isDenied(2) { return 2 }
        case .copy:
            let option: Int? = (0..<command.count).dropFirst(3).first { command.slice($0).means("db") && isDenied($0 + 1) }
            if let option { return option + 1 }
        }
        return allows(database) ? nil : 0
    }
}
