import TorcBase
import TorcConnections
import TorcInterface
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// Transactions and scripts that have passed the session.
extension RedisConversation {
    /// Bytes of script texts that one connection may have under way.
    static let scriptBytesUnderWayMax: Int = 4 << 20

    func carryOut(script command: RESPCommand, _ info: CommandInfo, in slot: Slot?) {
        var script: Script?
        if slot != nil, redis.pause == nil { command.withWord(1) { script = provenScript(named: $0, info) } }
        do throws(RedisFault) {
            guard let slot, let script else { return carryOut(try ProcedureCall(command, info, in: session.database)) }
            if redis.redirects { try redis.redirect(slot, isRead: false, session) }
            sendProcedure(of: command, info, script, to: slot)
        } catch {
            refuse(error)
        }
    }

    /// The script that the command's first argument names, if it has run before and has kept to its slot.
    func provenScript(named argument: UnsafeRawBufferPointer, _ info: CommandInfo) -> Script? {
        guard case .script(let kind) = info.kind else { return nil }
        retries.note(script: argument)
        let script: Script? =
            kind.isFunction
            ? currentFunctions?.proven(argument)
            : redis.scriptLease.isCurrent ? redis.scripts.proven(argument, kind) : nil
        return redis.spanningScripts.isEmpty || !maySpanSlots(script) ? script : nil
    }

    /// - Parameters:
    ///   - hasAskedRing: true if the scripts that this node lacks have been fetched.
    ///   - hasLease: true if the `ScriptLease` was renewed for this call.
    ///   - functions: the libraries, if they were read for this call.
    func carryOut(_ call: ProcedureCall, hasAskedRing: Bool = false, hasLease: Bool = false, functions: FunctionSet? = nil) {
        if call.transaction?.needsHolders == true {
            var call = call
            return schedule(
                WaitJob(0, .zero) { [unowned self] in
                    call.transaction?.holders = $0
                    carryOut(call)
                })
        }
        if call.commands.isEmpty, let transaction = call.transaction {
            var writer: RESPWriter = RESPWriter(session.version)
            transaction.write(at: now, to: &writer, serve: serve) { _ in }
            return say(writer.output)
        }
        let functions: FunctionSet? = functions ?? currentFunctions
        if functions == nil, call.uses(.function) {
            return schedule(FunctionJobs.readingLibraries { $0.carryOut(call, functions: $1) })
        }
        let isBySHA: Bool = call.uses(.sha)
        if !hasLease, isBySHA || call.uses(.text), redis.scriptLease.mustRenew(toFind: isBySHA) {
            return schedule(Self.renewingScriptLease(toFind: isBySHA) { $0.carryOut(call, hasLease: true, functions: functions) })
        }
        do throws(RedisFault) {
            let prepared = try PreparedProcedure(
                call, session.version, scripts: redis.scripts, functions: functions, rights: session.rights)
            if !prepared.missing.isEmpty {
                guard hasAskedRing else {
                    return schedule(
                        ScriptFetchJob(prepared.missing) {
                            $0.carryOut(call, hasAskedRing: true, hasLease: true, functions: functions)
                        })
                }
                guard call.transaction != nil else { throw .noScript }
            }
            redis.announceMessages(of: prepared)
            if redis.pause != nil, prepared.procedure.isWrite { return holdDuringPause(call) }
            // Only a leader refuses a script for `maxmemory`.
            let needsLeader: Bool = session.hasOneLog || !redis.redirects && clients.ring?.memoryRefusal(in: call.database) != nil
            guard let slot = call.slot ?? (needsLeader ? call.database.slot(of: []) : nil) else {
                return schedule(ProbeJob(prepared))
            }
            if !call.spansSlots { try redis.redirect(slot, isRead: false, session) }
            submit(prepared, to: slot)
            paceScripts(
                sent: prepared.procedure.scriptBytes,
                awaitsFirstRun: call.transaction == nil && prepared.repeatsUntriedScript)
        } catch {
            refuse(error)
        }
    }

    private func holdDuringPause(_ call: ProcedureCall) {
        schedule(
            HeldCommand { conversation in
                conversation.carryOut(call)
                return .taken
            })
    }

    /// - Parameter toFind: true if the command looks for a script by its SHA-1, and so cannot do without the lease.
    static func renewingScriptLease(toFind: Bool, before goOn: @escaping (RedisConversation) -> Void) -> any RedisJob {
        ClosureJob { conversation in
            conversation.redis.scriptLease.renew { [weak conversation] failure in
                guard let conversation else { return }
                if let failure, toFind { conversation.finish(with: failure) } else { conversation.end { goOn(conversation) } }
            }
        }
    }

    /// Makes the rest of a pipeline wait for the replies so far, in two cases. Once a script that is called repeatedly has run,
    /// further calls can share a list and so its text. And each procedure carries its texts,
    /// so a few kilobytes of EVALSHA could overflow a peer link.
    func paceScripts(sent bytes: Int, awaitsFirstRun: Bool) {
        scriptBytesUnderWay = (answers.count > 1 ? scriptBytesUnderWay : 0) + bytes
        guard awaitsFirstRun || scriptBytesUnderWay > Self.scriptBytesUnderWayMax, reader.pendingBytes > 0, !answers.isEmpty,
            job == nil, nextJob == nil
        else { return }
        schedule(ClosureJob { $0.end {} })
    }

    func submit(_ prepared: PreparedProcedure, to slot: Slot) {
        let request: ConnectionOrder.Request = orderRequest(of: prepared, in: slot)
        guard order.admits(request, behind: answers.sequences) else {
            return schedule(DeferredCommand { $0.submit(prepared, to: slot) })
        }
        if request.slot == nil, !order.isOneLog { seen?.seeUnknown() }
        order.note(request, behind: answers.sequences)
        FlushWatch.observe(prepared, of: self)
        let sequence = answers.append(.procedure(prepared, slot, isMuted: session.muting != .none))
        let mayBeUndone: Bool = prepared.call.usesOnlyStrings && prepared.call.database == .zero && prepared.procedure.isWrite
        var procedure: Procedure = prepared.procedure
        procedure.commitsAlone = session.commitsAlone
        procedure.reportsReads = tracker?.tracksReads == true && !procedure.scripts.isEmpty
        submit(.procedure(procedure), [], slot, mayBeUndone ? session.consistency : levelOfLeader, sequence)
    }

    func reply(to prepared: PreparedProcedure, _ outcome: Outcome) -> Output {
        let sentCount: UInt64? = redis.channels.router?.sentCount
        defer { awaitDelivery(since: sentCount) }
        prepared.note(outcome)
        if !prepared.procedure.scripts.isEmpty { noteScriptReports(in: outcome) }
        var writer = RESPWriter(prepared.procedure.version)
        prepared.call.write(outcome, at: now, to: &writer, serve: serve)
        noteError(writer.output, place: nil)
        return writer.output
    }
}
