import TorcBase
import TorcModel

/// MGET, MSET, DEL and the like, cut into one command for each slot. Each of these is atomic; the whole is not. So one that
/// writes is sent whole instead, where that is possible.
package struct SplitCommand: Equatable, Sendable {
    package struct Part: Equatable, Sendable {
        package let slot: Slot
        /// The indices of the arguments that are its keys.
        package fileprivate(set) var keys: [Int]
    }

    package let command: RESPCommand
    package let info: CommandInfo
    package let merge: CommandBundle.Merge
    package let database: Database
    package private(set) var parts: [Part] = []
    /// Whether a key is over `Limits.formerKeyBytesMax`.
    package private(set) var hasLongKeys: Bool = false

    /// - Returns: nil if the command cannot be split, or need not be.
    /// - Throws: if a part would be refused for its arguments. Nothing is sent then.
    package init?(_ command: RESPCommand, _ info: CommandInfo, in database: Database) throws(RedisFault) {
        guard let merge = info.merge, command.count > 1 + info.keyStep,
            database == .zero || command.count - 1 > Limits.batchWritesMax * info.keyStep
        else { return nil }
        (self.command, self.info, self.merge, self.database) = (command, info, merge, database)
        try info.checkPairs(of: command)
        var openParts: [Slot: Int] = Dictionary(minimumCapacity: min(command.count, 64))
        for index in stride(from: 1, to: command.count, by: info.keyStep) {
            var slot: Slot?
            command.withWord(index) { if $0.count <= Limits.formerKeyBytesMax { slot = database.slot ?? Slot(key: $0) } }
            if slot == nil { (slot, hasLongKeys) = (database.slot(of: try command.key(index)), true) }
            guard let slot else { continue }
            if let open = openParts[slot], parts[open].keys.count < Limits.batchWritesMax {
                parts[open].keys.append(index)
            } else {
                openParts[slot] = parts.count
                parts.append(Part(slot: slot, keys: [index]))
            }
        }
        guard parts.count > 1 else { return nil }
    }

    package var keyCount: Int { (command.count - 1) / info.keyStep }

    package var spansSlots: Bool { parts.contains { $0.slot != parts[0].slot } }

    /// The bytes of a part's arguments.
    package func size(of part: Part) -> Int { arguments(of: part).reduce(0) { $0 + command.slice($1).count } }

    private func arguments(of part: Part) -> [Int] { [0] + part.keys.flatMap { $0..<($0 + info.keyStep) } }

    package func command(of part: Part) -> RESPCommand { command.selecting(arguments(of: part)) }
}
