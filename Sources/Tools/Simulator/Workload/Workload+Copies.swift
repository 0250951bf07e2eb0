import TorcCluster
import TorcModel
import TorcRequests

/// Reads at `one` that go as a GET command, which a copy runs like any other command that reads.
extension Workload {
    func commandOnCopy(for item: AwaitedAnswer) -> Operation {
        let ledger: KeyLedger = ledgers[item.ledger]
        let database: Database = Database(ofSimulated: ledger.key)
        var procedure: Procedure = Procedure(
            [RESPCommand([Array("get".utf8), database.key(of: ledger.key)])], in: database, .two, isWrite: false)
        procedure.manner = .alone
        procedure.floor = sessions[item.client].seen.floor(of: ledger.slot)
        return .procedure(procedure)
    }

    /// Turns the command's outcome into that of a query, so that the same checks apply. The value must be the one that was committed
    /// at the version which the reply names; any other becomes an entry that the model does not know.
    /// - Returns: nil if the read may have met a rotten entry, or was given up after too many lost primaries.
    func queryOutcome(ofCommand outcome: Outcome, _ item: AwaitedAnswer) -> Outcome? {
        let ledger: KeyLedger = ledgers[item.ledger]
        guard var reply = outcome.procedureReply, let version = reply.summary?.version, let resp = reply.next(publish: { _ in })
        else { return outcome == .refused(.interrupted) ? nil : outcome }
        guard !world.checks.rot.overlapping(in: ledger.slot, since: item.begin).contains(where: { $0.key == ledger.key }) else {
            world.skip(\.corruptReads)
            return nil
        }
        guard !resp.starts(with: "$-1".utf8) else { return .answer(.entriesAt([nil], version)) }
        let value: [UInt8] = Array(resp.drop { $0 != 0x0A }.dropFirst().dropLast(2))
        let committed: Entry? = world.checks.model(of: ledger.slot)?.states[ledger.key]?.last { $0.version <= version }?.entry
        let unknown: Entry = Entry(value: value, version: version, timestamp: Timestamp(milliseconds: 0), expiry: nil)
        return .answer(.entriesAt([committed?.value == value ? committed : unknown], version))
    }
}
