import TorcProtocol

extension RedisSession {
    mutating func takeMulti(_ writer: inout RESPWriter) {
        guard queue == nil else { return writer.error("ERR MULTI calls can not be nested") }
        queue = TransactionQueue(in: database, layout: layout)
        writer.ok()
    }

    mutating func takeDiscard(_ writer: inout RESPWriter) {
        guard queue != nil else { return writer.error("ERR DISCARD without MULTI") }
        endTransaction()
        writer.ok()
    }

    mutating func takeExec(_ writer: inout RESPWriter) throws(RedisFault) -> Step {
        guard let queue else { throw RedisFault("ERR EXEC without MULTI") }
        let watched: [Watched] = watched
        endTransaction()
        guard !queue.isBroken else { throw RedisFault("EXECABORT Transaction discarded because of previous errors.") }
        guard queue.count > 0 || !watched.isEmpty else {
            writer.array(0)
            return .answered
        }
        let call: ProcedureCall = try ProcedureCall(queue.transaction, watched: watched, maySelect: !isOfCluster)
        let isLikeMSET: Bool = watched.isEmpty && call.commands.count == 1 && CommandTable.find(call.commands[0])?.merge != nil
        guard !isOfCluster || !call.spansSlots || isLikeMSET else { throw .crossSlot }
        if queue.database != database {
            // Later commands are taken up before it is known whether the transaction ran.
            guard watched.isEmpty else { throw RedisFault("ERR a transaction with WATCH cannot change the database") }
            try select(queue.database)
        }
        return .procedure(call)
    }

    mutating func endTransaction() {
        queue = nil
        watched = []
    }
}
