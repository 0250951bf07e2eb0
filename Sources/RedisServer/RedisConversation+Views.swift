import TorcBase
import TorcConnections
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// Hands commands to the coordinator straight from the read buffer, up to 16 at a time. This is the route of most commands on keys and of
/// scripts that have run before. The others go through the session: those that wait, name several slots or are refused.
extension RedisConversation {
    static let scriptBytesMax: Int = 256 << 10

    /// Whether commands on keys may pass the session.
    var takesInPlace: Bool { session.takesPlain && redis.takesPlain && seen == nil && session.consistency != .one }

    /// - Parameter mayList: false if they are not worth a list.
    /// - Returns: whether any command was taken up.
    func takeCommands(openMax: Int, mayList: Bool = true) -> Bool {
        guard takesInPlace else { return false }
        return withUnsafeTemporaryAllocation(of: RequestView.self, capacity: LookAhead.countMax) { requests in
            withUnsafeTemporaryAllocation(of: Int.self, capacity: LookAhead.countMax) { places in
                var (count, size, triesList): (Int, Int, Bool) = (0, 0, false)
                let keepsToSlot: Bool = isStrict
                func add(_ arguments: CommandBundle.Arguments, _ resp: UnsafeRawBufferPointer) -> Bool {
                    guard let info = CommandTable.find(arguments[0]) else { return false }
                    triesList =
                        count == 0 && mayList && resp.count < reader.pendingBytes && info.isForLists
                        && (answers.isEmpty || !info.isOnStrings)
                    guard !triesList, let request = request(info, arguments, resp) else { return false }
                    if info.handsOver, !order.isStrict, !mayHandOver(info, in: request.slot, behind: requests[..<count]) {
                        return false
                    }
                    if keepsToSlot, count > 0, request.slot != requests[0].slot { return false }
                    requests.initializeElement(at: count, to: request)
                    places.initializeElement(at: count, to: info.place)
                    (count, size) = (count + 1, size + resp.count)
                    return count < requests.count
                }
                if answers.isEmpty { scriptBytesUnderWay = 0 }
                while reader.showWords(behind: size, add) {}
                if triesList { return pipeline.beginList() || takeCommands(openMax: openMax, mayList: false) }
                guard count > 0 else { return false }
                count = admit(UnsafeBufferPointer(rebasing: requests[..<count]))
                return hand(UnsafeBufferPointer(rebasing: requests[..<count]), UnsafeBufferPointer(places), openMax: openMax)
            }
        }
    }

    /// - Parameter earlier: the commands that go with it.
    func mayHandOver(_ info: CommandInfo, in slot: Slot, behind earlier: some Sequence<RequestView>) -> Bool {
        !earlier.contains { $0.slot != slot && $0.isWrite }
            && order.admits(orderRequest(info, in: slot), behind: answers.sequences)
    }

    private func request(
        _ info: CommandInfo, _ arguments: UnsafeBufferPointer<UnsafeRawBufferPointer>, _ resp: UnsafeRawBufferPointer
    ) -> RequestView? {
        guard info.isForLists, !info.mayWait(with: arguments), info.accepts(count: arguments.count),
            !info.isBareGetOrSet(argumentCount: arguments.count),
            let slot = info.evidentSlot(of: arguments, in: session.database) ?? anchor(of: arguments, info)
        else { return nil }
        var flags: CommandView.Flags = session.commandFlags
        var script: Script?
        if case .script = info.kind {
            // A script's commands are checked where it runs, by rules that travel only with a procedure.
            guard session.rights == nil, let proven = provenScript(named: arguments[1], info),
                proven.text.count <= Self.scriptBytesMax, scriptBytesUnderWay <= Self.scriptBytesUnderWayMax
            else { return nil }
            scriptBytesUnderWay += proven.text.count
            script = proven
        } else if !isAllowed(arguments, info) {
            return nil
        }
        if info.isWrite(running: script) { flags.insert(info.addsData ? [.writes, .addsData] : .writes) }
        // The key serves only to prefetch, which needs the name of the entry.
        let key: UnsafeRawBufferPointer =
            session.database == .zero && script == nil && arguments[1].count <= Limits.formerKeyBytesMax
            ? arguments[1] : UnsafeRawBufferPointer(start: nil, count: 0)
        return RequestView(
            .command(CommandView(resp, script: script, in: session.database, flags)), slot: slot, key: key,
            consistency: info.isOnStrings ? session.consistency : levelOfLeader)
    }

    /// Whether the client's ACL allows the command. Only the session logs a denial.
    @inline(__always)
    func isAllowed(_ arguments: CommandBundle.Arguments, _ info: CommandInfo) -> Bool {
        session.rights?.denial(of: RESPCommand(count: arguments.count) { arguments[$0] }, at: info.place, in: session.database)
            == nil
    }

    /// Routes a command whose keys are in several slots, or cannot be told at a glance.
    func anchor(of arguments: UnsafeBufferPointer<UnsafeRawBufferPointer>, _ info: CommandInfo) -> Slot? {
        guard session.hasOneLog, session.database == .zero, arguments.count > 1 else { return nil }
        return Slot(key: arguments[1])
    }

    private func hand(_ requests: UnsafeBufferPointer<RequestView>, _ places: UnsafeBufferPointer<Int>, openMax: Int) -> Bool {
        if requests.count > 1, session.database == .zero { clients.prefetch(requests) }
        let (redis, since): (RedisNode, UInt64) = (redis, clients.loop.now)
        var (index, size, watch): (Int, Int, SlowCommandWatch) = (0, 0, SlowCommandWatch(since: since))
        var firstOpen: Int?
        _ = clients.submitInPlace(requests, token: ClientToken(place: place, sequence: answers.tail).rawValue) {
            request, reception in
            guard case .command(let command) = request.kind else { return false }
            let commandPlace: Int = places[index]
            redis.counters.take(commandPlace, isRejected: false)
            if case .answered(.reply(let reply)) = reception {
                watch.note(command, of: request.slot, at: reply.version, by: self)
                note(reply, in: request.slot, commandPlace: commandPlace)
                answers.appendTaken { $0.append(reply.resp) }
            } else {
                firstOpen = firstOpen ?? size
                _ = answers.append(.command(request.slot, place: UInt16(commandPlace), runsScript: command.script != nil))
                if command.isWrite { writesEnd = answers.tail }
            }
            (index, size) = (index + 1, size + command.resp.count)
            return answers.count < openMax && answers.bytes < clients.limits.outputBytesToPause
        }
        guard index > 0, case .command(let first) = requests[0].kind else { return false }
        watch.end(by: self)
        if let firstOpen {
            timer.time(
                UnsafeRawBufferPointer(start: first.resp.baseAddress?.advanced(by: firstOpen), count: size - firstOpen),
                since: since)
        }
        reader.skip(bytes: size)
        session.note(places[index - 1])
        hasRead = true
        return true
    }

    func note(_ reply: ReplyView, in slot: Slot, commandPlace: Int) {
        if let lookups = reply.lookups {
            redis.counters.lookUp(Int(lookups.all), missing: Int(lookups.misses))
            seen?.seeUnknown(in: slot)
        } else {
            lastWrite = (slot, reply.version)
            seen?.see(reply.version, in: slot)
        }
        if reply.resp.first == UInt8(ascii: "-") { redis.counters.fail(reply.resp, place: commandPlace) }
    }

    /// Writes the reply of a command that went on as a procedure, or that has more to say than a short reply.
    func complete(_ sequence: UInt64, commandAt commandPlace: Int, in slot: Slot, with outcome: Outcome, servedBy server: NodeID)
    {
        if case .answer = outcome { noteRead(outcome, in: slot, servedBy: server) } else { note(outcome, slot) }
        var writer: RESPWriter = RESPWriter(.two, output: takePieces(of: sequence))
        var reply: ProcedureReply? = outcome.procedureReply
        if let bytes = reply?.next(publish: redis.publishUnheard) {
            writer.output.append(slice: bytes)
        } else {
            writer = RESPWriter(.two)
            writer.refuse(RedisFault(ofProcedure: outcome))
        }
        noteError(writer.output, place: commandPlace)
        answers.answer(sequence) { _, output in output += writer.output }
    }
}
