import TorcModel
import TorcRequests

extension Procedure {
    static func swap(_ one: Database, _ other: Database) -> Procedure {
        acrossDatabases([Array("swapdb".utf8), word(one), word(other)], in: one)
    }

    static func move(_ key: [UInt8], from source: Database, to target: Database) -> Procedure {
        acrossDatabases([Array("move".utf8), key, word(target)], in: source)
    }

    private static func word(_ database: Database) -> [UInt8] { Array(String(database.number).utf8) }

    private static func acrossDatabases(_ arguments: [[UInt8]], in database: Database) -> Procedure {
        var procedure: Procedure = Procedure([RESPCommand(arguments)], in: database, .two, isWrite: true)
        (procedure.manner, procedure.spansSlots) = (.alone, true)
        return procedure
    }
}

extension Outcome {
    /// True if the reply is an error, with which a SWAPDB or MOVE has changed nothing.
    var isErrorReply: Bool { replyLines.first?.first == "-" }
}
