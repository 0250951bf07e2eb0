import TorcModel
import TorcRequests

extension Relocation {
    /// What a MOVE, COPY or SWAPDB asks for, or nil if it stays within one database. The command only has numbers, so the
    /// caller resolves the result in the ring's layout.
    package init?(_ command: RESPCommand, in database: Database) throws(RedisFault) {
        if command.slice(0).means("swapdb") {
            for (index, which) in [(1, "first"), (2, "second")]
            where command.slice(index).integer.flatMap(Int32.init(exactly:)) == nil {
                throw RedisFault("ERR invalid \(which) DB index")
            }
            let (one, other): (Database, Database) = try (command.database(1), command.database(2))
            guard one != other else { return nil }
            self = .swap(one, other)
        } else if command.slice(0).means("move") {
            let (key, target): ([UInt8], Database) = try (command.key(1), command.database(2))
            guard target.number != database.number else { return nil }
            self = .move(Place(key, in: database), to: Place(key, in: target))
        } else {
            let options: CopyOptions = try CopyOptions(command)
            guard let target = options.database, target.number != database.number else { return nil }
            self = try .copy(
                Place(command.key(1), in: database), to: Place(command.key(2), in: target), replaces: options.replaces)
        }
    }
}

extension CommandInfo {
    /// Nil for other commands, and for one that has wrong arguments.
    package func relocation(of command: RESPCommand, in database: Database) -> Relocation? {
        mayRelocate ? try? Relocation(command, in: database) : nil
    }

    /// The keys that the command names, also in other databases.
    package func declaredKeys(of command: RESPCommand, in database: Database, _ layout: DatabaseLayout)
        -> [(key: [UInt8], database: Database)]
    {
        relocation(of: command, in: database)?.resolved(in: layout).places.map { ($0.key, $0.database) }
            ?? keys(of: command).map { ($0, database) }
    }
}
