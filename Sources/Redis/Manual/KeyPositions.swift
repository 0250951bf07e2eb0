import TorcProtocol

/// Words of a command that are keys, and what it does to them.
package struct KeyPositions: Sendable {
    /// What may be done with the value (`RO`, `RW`, `OW`: it is overwritten, `RM`: removed), then what is done.
    let flags: [String]
    package let first: Int
    /// Counted from `first`; negative: from the end.
    let last: Int
    package let step: Int
    /// The word at `first` is no key, but says how many follow it.
    private(set) var isCounted = false

    static func one(_ flags: String, at first: Int = 1) -> KeyPositions { KeyPositions(flags, first, 0, 1) }
    static func all(_ flags: String) -> KeyPositions { KeyPositions(flags, 1, -1, 1) }
    /// A key, then what is for it, and so on.
    static func pairs(_ flags: String) -> KeyPositions { KeyPositions(flags, 1, -1, 2) }

    static func counted(_ flags: String, at first: Int) -> KeyPositions {
        var positions = KeyPositions(flags, first, 0, 1)
        positions.isCounted = true
        return positions
    }

    private init(_ flags: String, _ first: Int, _ last: Int, _ step: Int) {
        self.flags = flags.split(separator: " ").map(String.init)
        self.first = first
        self.last = last
        self.step = step
    }

    /// As the older part of COMMAND INFO tells it: from the command's beginning.
    package var lastOfCommand: Int { last < 0 ? last : first + last }

    package func keys(of command: RESPCommand) -> [[UInt8]] {
        if isCounted {
            guard first < command.count, let count = command.slice(first).integer,
                (0..<Int64(command.count - first)).contains(count)
            else { return [] }
            return (0..<Int(count)).map { command[first + 1 + $0] }
        }
        let end = last < 0 ? command.count + last : first + last
        return stride(from: first, through: min(end, command.count - 1), by: step).map { command[$0] }
    }

    /// Of a SET it depends on its options whether the value is read.
    func flags(in command: RESPCommand) -> [String] {
        guard flags.last == "variable_flags" else { return flags }
        let reads = command.count > 3 && (3..<command.count).contains { command.slice($0).means("get") }
        return reads ? ["RW", "access", "update"] : ["OW", "update"]
    }
}
