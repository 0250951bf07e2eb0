import TorcProtocol
import TorcRequests

extension RedisSession {
    /// Refuses the latest command where it is not allowed.
    /// - Returns: nil: it is.
    @inline(never)
    mutating func deny(_ command: RESPCommand, _ info: CommandInfo, by rights: Rights, _ writer: inout RESPWriter) -> Step? {
        let context: DenialLog.Context = queue == nil ? .toplevel : .multi
        let denial =
            rights.denial(of: command, at: lastCommand, in: queue?.database ?? database)
            ?? (isOfReplica && CommandNeeds.all[lastCommand].changesRing ? Denial(.readOnly) : nil)
        guard case .session(.exec) = info.kind else {
            guard let denial else { return nil }
            queue?.isBroken = true
            writer.refuse(denial.fault)
            return .denied(denial, context)
        }
        guard let found = denial ?? queue?.denial(by: rights) else { return nil }
        endTransaction()
        writer.refuse(denial == nil ? found.faultOfQueued : .execAborted(by: found.fault.bytes))
        return .denied(found, context)
    }
}

extension TransactionQueue {
    /// Rules may have changed since its commands were queued. Redis would run those that are still allowed: half a transaction.
    fileprivate func denial(by rights: Rights) -> Denial? {
        guard hasOtherRights, !isBroken else { return nil }
        return rights.denial(
            of: transaction.items.map { Demand.command($0.command) }, in: transaction.items.first?.database ?? database)
    }
}
