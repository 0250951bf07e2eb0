import TorcModel
import TorcRedis

extension CommandRunner {
    package func declaredNames(of procedure: Procedure) -> [[UInt8]] {
        procedure.commands.flatMap { command -> [[UInt8]] in
            // Only a peer can send a command that does not fit its entry in the table.
            guard let info = CommandTable.find(command.slice(0)), !info.isContainer, info.accepts(count: command.count) else {
                return []
            }
            return info.keys(of: command).map(procedure.database.name)
        }
    }

    package func bundle(of procedure: Procedure) -> CommandBundle? { CommandBundle(procedure) }

    package func ignoresValues(_ procedure: Procedure) -> Bool {
        procedure.commands.allSatisfy { CommandTable.find($0.slice(0))?.ignoresValues == true }
    }
}
