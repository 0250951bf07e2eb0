/// Commands by their places in `CommandTable.pages`, and the names that rules have for some of them.
struct CommandSet: Sendable {
    private var bits = [UInt64](repeating: 0, count: CommandSet.commands.count / 64 + 1)

    func contains(_ place: Int) -> Bool { bits[place / 64] >> UInt64(place % 64) & 1 == 1 }

    mutating func set(_ others: CommandSet, to isIn: Bool) {
        for index in bits.indices { bits[index] = isIn ? bits[index] | others.bits[index] : bits[index] & ~others.bits[index] }
    }

    private mutating func insert(_ place: Int) { bits[place / 64] |= 1 << UInt64(place % 64) }

    // MARK: Names

    /// The permission for DUMP also covers making a backup, and the one for RESTORE covers restoring it.
    static let placeOfDump: Int = place(of: "dump")
    static let placeOfRestore: Int = place(of: "restore")

    private static let commands: [(name: String, categories: [String])] = CommandTable.pages.map { ($0.name, $0.categories) }

    private static func place(of name: String) -> Int {
        guard let place = commands.firstIndex(where: { $0.name == name }) else { preconditionFailure("\(name) is not a command") }
        return place
    }

    /// Under `get`, `config`, `config|get`, `@read` and `@all`.
    static let named: [String: CommandSet] = {
        var sets: [String: CommandSet] = [:]
        for (place, command) in commands.enumerated() {
            for name in [command.name, String(command.name.prefix { $0 != "|" }), "@all"] + command.categories {
                sets[name, default: CommandSet()].insert(place)
            }
        }
        return sets
    }()
}
