import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

extension CommandRunner {
    package func declaredKeys(of procedure: Procedure, in layout: DatabaseLayout) -> [(key: [UInt8], database: Database)] {
        var (keys, database): ([(key: [UInt8], database: Database)], Database) = ([], procedure.database)
        for command in procedure.commands {
            // Only a peer can send a command that does not fit its entry in the table.
            guard let info = CommandTable.find(command.slice(0)), !info.isContainer, info.accepts(count: command.count) else {
                continue
            }
            if case .session(.select) = info.kind {
                database = (try? layout.resolve(command.database(1))) ?? database
            } else {
                keys += info.declaredKeys(of: command, in: database, layout)
            }
        }
        return keys
    }

    package func side(poppedBy procedure: Procedure) -> Side? { procedure.commands.first.flatMap(Side.init(poppedBy:)) }

    package func bundle(of procedure: Procedure, shards: @escaping (Slot) -> ShardID) -> CommandBundle? {
        CommandBundle(procedure, shards: shards)
    }

    package func divisions(of procedure: Procedure, in layout: DatabaseLayout, shards: @escaping (Slot) -> ShardID)
        -> [DividedTransaction]
    {
        DividedTransaction.all(of: procedure, in: layout, shards: shards)
    }
}
