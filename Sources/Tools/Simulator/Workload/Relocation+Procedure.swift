import TorcModel

extension Relocation {
    /// What a client's node submits. In half of the worlds with a log for each slot, the nodes act as those of 0.2.0 do.
    func operation(in world: World) -> Operation {
        let isOlder: Bool = !world.settings.isOneShard && !world.settings.reshapes && world.plan.seed % 2 == 1
        return isOlder ? .relocation(.whole(self)) : .procedure(procedure)
    }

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
        (procedure.manner, procedure.spansSlots) = (.alone, true)
        return procedure
    }

    /// What the relocation would have come to, given the outcome of `procedure`.
    static func outcome(ofProcedure outcome: Outcome?) -> Outcome? {
        guard let line = outcome?.replyLines.first else { return outcome }
        return line == ":0" ? .conflict(.nothing) : line.first == "-" ? .refused(.interrupted) : outcome
    }
}
