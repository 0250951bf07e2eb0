import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// A `SplitRead` whose parts are under way. Each has its own place in the order of answers, and the last place gets the whole reply.
final class OpenSplit {
    var read: SplitRead
    let version: RESPVersion
    fileprivate let lastSequence: UInt64

    init(_ read: SplitRead, of conversation: RedisConversation) {
        (self.read, version) = (read, conversation.session.version)
        lastSequence = conversation.answers.tail + UInt64(read.parts.count - 1)
    }
}

/// Sends commands on keys to their slots. A bare GET or SET needs no handler, and its value is not copied on the way; everything
/// else travels as a procedure.
extension RedisConversation {
    func send(_ command: RESPCommand, _ info: CommandInfo, to slot: Slot) {
        do throws(RedisFault) {
            if redis.redirects { try redis.redirect(slot, isRead: !info.isWrite, session) }
        } catch {
            return refuse(error)
        }
        guard info.isBareGetOrSet(argumentCount: command.count), command.slice(1).count <= Limits.keyBytesMax else {
            return sendProcedure(of: command, info, nil, to: slot)
        }
        let open: Open =
            session.muting != .none
            ? .muted(slot) : info.isWrite ? .plainSet(slot, session.version) : .get(slot, session.version)
        sendBare(command, keyAt: 1, isWrite: info.isWrite, slot, answers.append(open))
    }

    func sendProcedure(of command: RESPCommand, _ info: CommandInfo, _ script: Script?, to slot: Slot) {
        guard command.size + 4 * command.count + (script?.text.count ?? 0) <= Limits.procedureBytesMax else {
            return refuse(RedisFault(info.isOnStrings ? .batchTooLarge : .procedureTooLarge))
        }
        let sent: SentCommand = SentCommand(command, info, script, in: slot, of: self)
        if info.hasHiddenKeys, !session.isInOneLog, !redis.redirects {
            seen?.seeUnknown()
            return schedule(sent)
        }
        if info.mayWait { job = sent }
        sent.begin(self)
        if let script { paceScripts(sent: script.text.count, awaitsFirstRun: false) }
    }

    func send(_ read: SplitRead) {
        let (open, first): (OpenSplit, UInt64) = (OpenSplit(read, of: self), answers.tail)
        for index in read.parts.indices { _ = answers.append(.part(open, Int32(index))) }
        for (part, sequence) in zip(read.parts, first...) {
            if part.keys.count == 1, read.info.merge == .values {
                sendBare(read.command, keyAt: part.keys[0], isWrite: false, part.slot, sequence)
            } else {
                var procedure: Procedure = Procedure(read.command(of: part), read.info, nil, in: .zero, session.version)
                let level: Consistency = chooseLevel(for: &procedure, in: part.slot, isOnStrings: true)
                submit(.procedure(procedure), [], part.slot, level, sequence)
            }
        }
    }

    private func sendBare(_ command: RESPCommand, keyAt index: Int, isWrite: Bool, _ slot: Slot, _ sequence: UInt64) {
        let name: [UInt8] = session.database.name(of: command[index])
        var operation: Operation = .get
        if isWrite {
            operation = .write(Write(.set(Content(command[index + 1], digest: command.digest(index + 1))), for: .forever))
        } else if seen != nil, let floor = floor(of: slot) {
            operation = .query(.entriesSince([name], floor))
        }
        submit(operation, name, slot, session.levelOfPlain(isWrite: isWrite), sequence)
    }

    /// A write at `one` may be undone, which only writes of strings accept: a pop or a message cannot be taken back.
    func chooseLevel(for procedure: inout Procedure, in slot: Slot, isOnStrings: Bool) -> Consistency {
        guard mayReadCopy(procedure) else { return isOnStrings && procedure.isWrite ? session.consistency : levelOfLeader }
        procedure.floor = floor(of: slot) ?? .zero
        return .one
    }

    var levelOfLeader: Consistency { session.consistency == .all ? .all : .quorum }

    func complete(_ sequence: UInt64, part: Int, of open: OpenSplit, with outcome: Outcome, servedBy server: NodeID) {
        let slot: Slot = open.read.parts[part].slot
        let outcome: Outcome = noteSeen(outcome, slot, servedBy: server)
        if case .answer = outcome { noteRead(outcome, in: slot, servedBy: server) } else { noteLookUp(outcome) }
        open.read.add(outcome, ofPart: part)
        if sequence != open.lastSequence { answers.answer(sequence) { _, _ in } }
        guard open.read.isComplete else { return }
        if let fault = open.read.fault, fault.isRetryable { return retries.refuse(open.lastSequence, retryable: fault) }
        var writer: RESPWriter = RESPWriter(open.version)
        open.read.write(to: &writer)
        noteError(writer.output, place: nil)
        answers.answer(open.lastSequence) { _, output in output += writer.output }
    }
}
