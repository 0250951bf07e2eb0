import TorcBase
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// Commands of a pipeline that go to one slot together, and their replies.
extension RedisConversation {
    /// A shorter series does not justify blocking the commands behind it.
    static let seriesCountMin = 8
    private static let seriesCountMax = 128
    private static let seriesBytesMax = 256 << 10

    /// Sends a command, and with it those that follow in the pipeline for the same slot, if that pays.
    func sendSeries(from command: RESPCommand, _ info: CommandInfo, _ script: Script?, to slot: Slot) {
        guard command.size + 4 * command.count + (script?.text.count ?? 0) <= Limits.procedureBytesMax else {
            return refuse(RedisFault(info.isOnStrings ? .batchTooLarge : .procedureTooLarge))
        }
        if info.isOnStrings, sendBurst(from: command, info, to: slot) { return }
        let series = CommandSeries(command, info, script, in: slot, of: self)
        let wasHeld: Bool = isResuming && series.procedure.isWrite
        if !session.isInOneLog, !redis.redirects, info.hasHiddenKeys || info.handsOver && wasHeld && !isStrict {
            return sendAlone(series, info)
        }
        if !info.isOnStrings, mayGather, mayContinue(in: slot) {
            gather(into: series) { count, isAll in count >= Self.seriesCountMin || isAll || wasHeld }
        }
        if series.isJob { job = series }
        series.begin(self)
        if let script { paceScripts(sent: script.text.count, awaitsFirstRun: false) }
    }

    /// Under `per-key`, a push waits for the writes before it. That would cost a round of syncs for each job of a pipeline, so the rest of
    /// the pipeline becomes one transaction.
    private func sendAlone(_ series: CommandSeries, _ info: CommandInfo) {
        if info.hasHiddenKeys { seen?.seeUnknown() }
        if info.handsOver, mayGather {
            series.procedure.spansSlots = true
            gather(into: series) { count, _ in count >= Self.seriesCountMin }
            series.procedure.spansSlots = series.procedure.commands.count > 1
        }
        schedule(series)
    }

    var mayGather: Bool { reader.pendingBytes > 0 && session.takesPlain && redis.takesPlain && seen == nil }

    /// False if a look shows that the next command is of another slot, as it mostly is in database 0.
    private func mayContinue(in slot: Slot) -> Bool {
        guard !session.isInOneLog else { return true }
        let isElsewhere: Bool = reader.showWords(behind: 0) { words, _ in
            guard let info = CommandTable.find(words[0]), info.accepts(count: words.count) else { return true }
            return info.evidentSlot(of: words, in: .zero).map { $0 != slot } ?? false
        }
        return !isElsewhere
    }

    /// Commands on strings need no series, and what follows a series has to wait for it. So they form one only as a burst: a whole
    /// pipeline for one slot, on a connection that has nothing else under way.
    private var mayBeBurst: Bool {
        session.isInOneLog && answers.isEmpty && session.consistency != .one && reader.pendingBytes < Self.seriesBytesMax
    }

    /// Whether commands from the read buffer are better left to a series, in which they share one log entry.
    func areBetterAsSeries(_ requests: UnsafeBufferPointer<RequestView>, size: Int, isOnStrings: Bool) -> Bool {
        guard requests.count > 1, session.hasOneLog || requests[1].slot == requests[0].slot else { return false }
        let count: Int = session.hasOneLog ? requests.count : requests.prefix { $0.slot == requests[0].slot }.count
        if isOnStrings { return count >= Self.seriesCountMin && mayBeBurst }
        return count >= Self.seriesCountMin || count == requests.count && size == reader.pendingBytes
    }

    /// Whether the plain commands that come next are better sent as a burst. A lone node has no messages to save, and bare
    /// SETs that share an entry are cheaper.
    var startsBurstOfWrites: Bool {
        ahead.waiting.count >= Self.seriesCountMin && mayBeBurst && ahead.waiting.allSatisfy(\.isWrite) && redis.hasPeers()
            && !redis.sharesEntries()
    }

    /// Sends a command on strings together with the rest of its pipeline, as one procedure.
    /// - Returns: false if they are no burst, and nothing was done.
    func sendBurst(from command: RESPCommand, _ info: CommandInfo, to slot: Slot) -> Bool {
        let wasHeld: Bool = session.consistency != .one && info.isWrite && isResuming
        guard mayBeBurst || wasHeld, mayGather, info.isForSeries, command.size < Limits.largeValueBytes else { return false }
        let series: CommandSeries = CommandSeries(command, info, nil, in: slot, of: self)
        gather(into: series) { count, isAll in wasHeld || count >= Self.seriesCountMin && isAll }
        guard series.procedure.commands.count > 1 else { return false }
        job = series
        series.begin(self)
        return true
    }

    func carryOut(script command: RESPCommand, _ info: CommandInfo, in slot: Slot?) {
        do throws(RedisFault) {
            guard let slot, redis.pause == nil, case .script(let kind) = info.kind,
                let script = provenScript(of: command, kind)
            else {
                return carryOut(try ProcedureCall(command, info, in: session.database))
            }
            if redis.redirects { try redis.redirect(slot, isRead: false, session) }
            sendSeries(from: command, info, script, to: slot)
        } catch {
            refuse(error)
        }
    }

    private func provenScript(of command: RESPCommand, _ kind: ScriptCommand) -> Script? {
        var script: Script?
        command.withWord(1) { script = provenScript(named: $0, kind) }
        return script
    }

    func provenScript(named word: UnsafeRawBufferPointer, _ kind: ScriptCommand) -> Script? {
        retries.note(script: word)
        let script: Script? =
            kind.isFunction
            ? currentFunctions?.proven(word)
            : redis.scriptLease.isCurrent ? redis.scripts.proven(word, kind) : nil
        return redis.spanningScripts.isEmpty || !maySpanSlots(script) ? script : nil
    }

    /// Adds the following commands for the same slot to the series, or for any slot if it is a cross-slot transaction.
    /// - Parameter isWorthIt: is told how many commands the series would have, and whether they are all that has arrived.
    func gather(into series: CommandSeries, if isWorthIt: (_ count: Int, _ isAll: Bool) -> Bool) {
        var (procedure, mayWait, isOnStrings) = (series.procedure, series.mayWait, series.isOnStrings)
        // A write would have the values that were read before it logged with its reply.
        let takesWrites: Bool = procedure.isWrite || !isOnStrings
        var (offset, scriptBytes, places) = (0, 0, [Int]())
        func take(_ command: RESPCommand, size: Int) -> Bool {
            guard places.count + 1 < Self.seriesCountMax, offset + scriptBytes < Self.seriesBytesMax,
                let info = CommandTable.find(command),
                info.isForSeries, info.accepts(count: command.count), takesWrites || !info.isWrite,
                fits(command, info, in: series), admits(command),
                session.rights?.denial(of: command, at: info.place, in: session.database) == nil
            else { return false }
            var script: Script?
            if case .script(let kind) = info.kind {
                script = provenScript(of: command, kind)
                guard let script, script.text.count < Self.seriesBytesMax else { return false }
                if !procedure.scripts.contains(where: { $0 === script }) { scriptBytes += script.text.count }
            }
            if places.isEmpty {
                places.reserveCapacity(16)
                procedure.commands.reserveCapacity(16)
            }
            procedure.commands.append(command)
            procedure.note(info, script)
            places.append(info.place)
            offset += size
            (mayWait, isOnStrings) = (mayWait || info.mayWait, isOnStrings && info.isOnStrings)
            return true
        }
        // In database 0 the next command is usually for another slot.
        while reader.peek(behind: offset, countMax: places.count < 2 && !session.isInOneLog ? 2 : 16, take) {}
        guard let last = places.last, isWorthIt(places.count + 1, offset == reader.pendingBytes) else { return }
        (series.procedure, series.mayWait, series.isOnStrings) = (procedure, mayWait, isOnStrings)
        reader.skip(bytes: offset)
        session.note(last)
        for place in places { redis.counters.take(place, isRejected: false) }
    }

    /// Whether the command can run where the series does.
    private func fits(_ command: RESPCommand, _ info: CommandInfo, in series: CommandSeries) -> Bool {
        if session.hasOneLog, session.database == .zero { return true }
        guard let slot = try? info.slot(of: command, in: session.database) else { return false }
        return series.procedure.spansSlots ? info.kind.isData && !info.mayWait : slot == series.slot && mayJoin(info)
    }

    func complete(_ sequence: UInt64, of series: CommandSeries, with outcome: Outcome) {
        noteScriptReports(in: outcome, of: series.procedure)
        let pieces: Output = takePieces(of: sequence)
        var writer = RESPWriter(series.procedure.version)
        var count = series.procedure.commands.count
        if series.isAbandoned, series.withdraw(after: outcome, at: redis) {
            guard connection?.hasClientLeft == false else {
                answers.answer(sequence) { _, _ in }
                return dropBlockedClient()
            }
            // The node is cut off and has ended the wait itself, which looks like a timeout.
            writer.nullArray()
        } else if let reply = outcome.procedureReply, !reply.bytes.isEmpty || count > 1 {
            writer.output = pieces
            count = series.write(reply, to: &writer, at: redis)
        } else {
            let fault = RedisFault(ofProcedure: outcome)
            if fault.isRetryable, series.commandsLeft.count == 1, !series.isMuted {
                if job === series { job = nil }
                return retries.refuse(sequence, retryable: fault)
            }
            // These end the one command that ran long. The others have not begun.
            if outcome == .refused(.killed) || outcome == .refused(.procedureTooSlow) { count = 1 }
            for _ in 0..<count { writer.refuse(fault.withoutRetry) }
            noteError(writer.output, place: nil)
        }
        answers.answer(sequence) { _, output in if !series.isMuted { output += writer.output } }
        guard job === series else { return }
        // The rest goes in a later step: its replies may be long, and the client may not be reading.
        (job, nextJob) = (nil, series.pass(count) ? series : nil)
        if nextJob != nil { clients.connection(at: place)?.goOnSoon() }
    }
}
