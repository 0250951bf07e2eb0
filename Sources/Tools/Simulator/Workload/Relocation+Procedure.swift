import TorcModel

/// A ring of one shard has no relocations. Its clients' nodes send the command itself.
extension Relocation {
    var procedure: Procedure {
        func word(_ database: Database) -> [UInt8] { Array(String(database.number).utf8) }
        let (words, database): ([[UInt8]], Database) =
            switch self {
            case .swap(let one, let other): ([Array("swapdb".utf8), word(one), word(other)], one)
            case .move(let source, let target): ([Array("move".utf8), source.key, word(target.database)], source.database)
            case .copy(let source, let target, let replaces):
                (
                    [Array("copy".utf8), source.key, target.key, Array("db".utf8), word(target.database)]
                        + (replaces ? [Array("replace".utf8)] : []), source.database
                )
            }
        var procedure: Procedure = Procedure([RESPCommand(words)], in: database, .two, isWrite: true)
        procedure.manner = .alone
        return procedure
    }

    /// What the relocation would have come to, given the outcome of `procedure`.
    static func outcome(ofProcedure outcome: Outcome?) -> Outcome? {
        guard let line = outcome?.replyLines.first else { return outcome }
        return line == ":0" ? .conflict(.nothing) : line.first == "-" ? .refused(.interrupted) : outcome
    }
}
