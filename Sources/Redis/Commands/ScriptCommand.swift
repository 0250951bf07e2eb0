import TorcRequests

/// EVAL and its kin: a script, how many keys follow, these, and further words for it.
package struct ScriptCommand: Equatable, Sendable {
    package static let firstKey = 3

    /// What its first argument is.
    package enum Source: Sendable { case text, sha, function }

    package let source: Source
    package let isReadOnly: Bool

    static let table: [String: CommandInfo.Kind] = [
        "eval": .script(ScriptCommand(source: .text, isReadOnly: false)),
        "eval_ro": .script(ScriptCommand(source: .text, isReadOnly: true)),
        "evalsha": .script(ScriptCommand(source: .sha, isReadOnly: false)),
        "evalsha_ro": .script(ScriptCommand(source: .sha, isReadOnly: true)),
        "fcall": .script(ScriptCommand(source: .function, isReadOnly: false)),
        "fcall_ro": .script(ScriptCommand(source: .function, isReadOnly: true)),
    ]

    package var isBySHA: Bool { source == .sha }
    package var isFunction: Bool { source == .function }

    package func keyCount(of command: RESPCommand) throws(RedisFault) -> Int {
        try keyCount(command.slice(2).integer, scriptBytes: command.slice(1).count, wordCount: command.count)
    }

    /// - Parameter count: as its word says.
    package func keyCount(_ count: Int64?, scriptBytes: Int, wordCount: Int) throws(RedisFault) -> Int {
        guard !isBySHA || scriptBytes == Script.shaBytes else { throw .noScript }
        guard let count else { throw isFunction ? RedisFault("ERR Bad number of keys provided") : .notAnInteger }
        guard count <= wordCount - Self.firstKey else {
            throw RedisFault("ERR Number of keys can't be greater than number of args")
        }
        guard count >= 0 else { throw RedisFault("ERR Number of keys can't be negative") }
        return Int(count)
    }
}

extension RedisFault {
    package static let noFunction: RedisFault = RedisFault("ERR Function not found")
}
