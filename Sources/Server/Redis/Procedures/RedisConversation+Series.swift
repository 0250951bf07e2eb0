import TorcProcedures
import TorcProtocol
import TorcRedis

/// Commands on collections, and scripts that have run before.
extension RedisConversation {
    /// Fewer are not worth that what is behind them waits.
    private static let seriesCountMin = 8
    private static let seriesCountMax = 128
    private static let seriesBytesMax = 256 << 10

    func carryOut(_ command: RESPCommand, _ info: CommandInfo, _ script: Script?, in slot: Slot) {
        do throws(RedisFault) {
            if clients.redis.redirects { try clients.redis.redirect(slot, isRead: false, session) }
            guard command.size + 4 * command.count + (script?.text.count ?? 0) <= Limits.procedureBytesMax else {
                throw RedisFault(.procedureTooLarge)
            }
        } catch {
            return refuse(error)
        }
        let series = CommandSeries(command, info, script, in: slot, of: self)
        if reader.pendingBytes > 0, session.takesPlain, clients.redis.takesPlain, seen == nil {
            gather(into: series)
        }
        if series.isJob { job = series }
        series.begin(self)
    }

    func carryOut(script command: RESPCommand, _ info: CommandInfo, in slot: Slot?) {
        guard let slot, case .script(let kind) = info.kind, let script = provenScript(of: command, kind) else {
            return carryOut(ProcedureCall(command, info, in: session.database))
        }
        carryOut(command, info, script, in: slot)
    }

    private func provenScript(of command: RESPCommand, _ kind: ScriptCommand) -> Script? {
        var script: Script?
        command.withWord(1) { script = clients.redis.scripts.proven($0, kind) }
        return script
    }

    /// Takes up what follows it for the same slot.
    private func gather(into series: CommandSeries) {
        var (procedure, mayWait) = (series.procedure, series.mayWait)
        var (offset, scriptBytes, places) = (0, 0, [Int]())
        func take(_ command: RESPCommand, size: Int) -> Bool {
            guard places.count + 1 < Self.seriesCountMax, offset + scriptBytes < Self.seriesBytesMax,
                let info = CommandTable.find(command),
                info.isForSeries, info.accepts(count: command.count),
                (try? info.slot(of: command, in: session.database)) == series.slot,
                session.rights?.denial(of: command, at: info.place) == nil
            else { return false }
            var script: Script?
            if case .script(let kind) = info.kind {
                script = provenScript(of: command, kind)
                guard let script, script.text.count < Self.seriesBytesMax else { return false }
                if procedure.scripts.last ?? nil !== script { scriptBytes += script.text.count }
            }
            if places.isEmpty {
                places.reserveCapacity(16)
                procedure.commands.reserveCapacity(16)
            }
            procedure.commands.append(command)
            procedure.note(info, script)
            places.append(info.place)
            offset += size
            mayWait = mayWait || info.mayWait
            return true
        }
        // In database 0 the next one is mostly of another slot.
        while reader.peek(behind: offset, countMax: places.count < 2 && session.database == .zero ? 2 : 16, take) {}
        guard let last = places.last, places.count + 1 >= Self.seriesCountMin || offset == reader.pendingBytes else { return }
        (series.procedure, series.mayWait) = (procedure, mayWait)
        reader.skip(bytes: offset)
        foresight.skipNext()
        session.note(last)
        for place in places { clients.redis.counters.take(place, isRejected: false) }
    }

    func take(_ piece: ArraySlice<UInt8>, ofReplyTo sequence: UInt64) -> Bool {
        guard case .series(let series)? = answers.waiting(sequence) else {
            return false
        }
        series.pieces.append(shared: Array(piece))
        pieceBytes += piece.count
        return true
    }

    func complete(_ sequence: UInt64, of series: CommandSeries, with outcome: Outcome) {
        hasRead = true
        noteDenials(in: outcome, of: series.procedure)
        pieceBytes -= series.pieces.count
        if !series.procedure.isWrite { seen?.seeUnknown(in: series.slot) }
        var writer = RESPWriter(series.procedure.version)
        var count = series.procedure.commands.count
        if series.isAbandoned, count == 1, clients.redis.giveBack(outcome, of: series) {
            writer.nullArray()
        } else if let reply = outcome.procedureReply, !reply.bytes.isEmpty || count > 1 {
            count = write(reply, of: series, to: &writer)
        } else {
            series.pieces = Output()
            for _ in 0..<count { writer.refuse(RedisFault(ofProcedure: outcome)) }
            noteError(writer.output, place: nil)
        }
        answers.answer(sequence) { _, output in if !series.isMuted { output += writer.output } }
        guard job === series else { return }
        // The rest goes in a later step: its replies may be long, and the client may not be reading.
        (job, nextJob) = (nil, series.pass(count) ? series : nil)
        if nextJob != nil { clients.connection(at: place)?.goOnSoon() }
    }

    /// - Returns: how many commands have replies.
    private func write(_ reply: ProcedureReply, of series: CommandSeries, to writer: inout RESPWriter) -> Int {
        var (reply, count) = (reply, 0)
        swap(&writer.output, &series.pieces)
        writer.output.bytes.reserveCapacity(reply.bytes.count)
        while let bytes = reply.next(publish: { clients.redis.publishUnheard($0) }) {
            if bytes.first == UInt8(ascii: "-") { clients.redis.counters.fail(bytes) }
            if let fault = series.timeoutFault.take() {
                writer.refuse(fault)
            } else {
                bytes.withUnsafeBytes { writer.output.append($0) }
            }
            count += 1
        }
        return count
    }
}
