import TorcProtocol

/// EVAL and its kin: a script, how many keys follow, these, and further words for it.
package struct ScriptCommand: Equatable, Sendable {
    package static let firstKey = 3

    /// Whether it names its script by the SHA-1 of the text.
    package let isBySHA: Bool
    package let isReadOnly: Bool

    static let table: [String: CommandInfo.Kind] = [
        "eval": .script(ScriptCommand(isBySHA: false, isReadOnly: false)),
        "eval_ro": .script(ScriptCommand(isBySHA: false, isReadOnly: true)),
        "evalsha": .script(ScriptCommand(isBySHA: true, isReadOnly: false)),
        "evalsha_ro": .script(ScriptCommand(isBySHA: true, isReadOnly: true)),
    ]

    package func keyCount(of command: RESPCommand) throws(RedisFault) -> Int {
        guard !isBySHA || command.slice(1).count == Script.shaBytes else { throw .noScript }
        let count = try command.integer(2)
        guard count <= command.count - Self.firstKey else {
            throw RedisFault("ERR Number of keys can't be greater than number of args")
        }
        guard count >= 0 else { throw RedisFault("ERR Number of keys can't be negative") }
        return Int(count)
    }
}
