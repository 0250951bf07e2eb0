import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// A command whose keys are in several slots, while its parts are under way.
///
/// Each part has its own place in the order of answers. The last place gets the whole reply, and the others stay empty. If a
/// `SplitJob` sends the parts, all places stay empty and the job writes the reply.
final class OpenSplit {
    var reply: MergedReply
    /// Set if the command is all that a transaction does with keys.
    let transaction: QueuedTransaction?
    let version: RESPVersion
    let isMuted: Bool
    fileprivate let lastSequence: UInt64
    /// Whether a `SplitJob` sends the parts, because they are many or must wait for reads.
    fileprivate let isInRounds: Bool
    weak var job: SplitJob?

    init(_ split: SplitCommand, in transaction: QueuedTransaction?, of conversation: RedisConversation) {
        reply = MergedReply(split)
        self.transaction = transaction
        version = conversation.session.version
        isMuted = conversation.session.muting != .none
        lastSequence = conversation.answers.tail + UInt64(split.parts.count - 1)
        isInRounds =
            split.keyCount > SplitJob.keysPerRound || split.command.size > SplitJob.bytesPerRound
            || conversation.reads.holds(split.command, in: split.database, behind: conversation.answers.sequences)
    }

    var retryableFault: RedisFault? { transaction == nil && !isMuted ? reply.retryableFault : nil }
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
            return sendSeries(from: command, info, nil, to: slot)
        }
        if info.isWrite, sendBurst(from: command, info, to: slot) { return }
        let open: Open =
            session.muting != .none
            ? .muted(slot) : info.isWrite ? .plainSet(slot, session.version) : .get(slot, session.version)
        sendBare(command, keyAt: 1, in: session.database, isWrite: info.isWrite, slot, answers.append(open))
    }

    func send(_ split: SplitCommand, in transaction: QueuedTransaction?) {
        let open: OpenSplit = OpenSplit(split, in: transaction, of: self)
        guard !open.isInRounds else { return schedule(SplitJob(open)) }
        let first: UInt64 = answers.tail
        for index in split.parts.indices { _ = answers.append(.part(open, Int32(index))) }
        let sent: Int = split.merge == .ok ? sendBareSets(of: split, from: first) : 0
        for (part, sequence) in zip(split.parts, first...).dropFirst(sent) { send(part, of: split, as: sequence) }
    }

    /// The session may be in another database by now, if the command's transaction ended with SELECT.
    func send(_ part: SplitCommand.Part, of split: SplitCommand, as sequence: UInt64) {
        guard part.keys.count > 1 || split.merge == .sum else {
            return sendBare(
                split.command, keyAt: part.keys[0], in: split.database, isWrite: split.info.isWrite, part.slot, sequence)
        }
        var procedure: Procedure = Procedure(split.command(of: part), split.info, nil, in: split.database, session.version)
        let level: Consistency = chooseLevel(for: &procedure, in: part.slot, isOnStrings: true)
        submit(.procedure(procedure), [], part.slot, level, sequence)
    }

    /// Hands over an MSET whose keys all have slots of their own like a pipeline of SETs.
    /// - Returns: how many parts were taken.
    private func sendBareSets(of split: SplitCommand, from sequence: UInt64) -> Int {
        guard split.database == .zero, split.parts.count == split.command.count / 2, !split.command.hasLargeWords,
            !split.hasLongKeys, redis.takesPlain
        else { return 0 }
        var (taken, written): (Int, [(sequence: UInt64, outcome: Outcome)]) = (0, [])
        split.command.withWords { arguments in
            let requests: [RequestView] = split.parts.map { part in
                RequestView(
                    .set(arguments[part.keys[0] + 1]), slot: part.slot, key: arguments[part.keys[0]],
                    consistency: session.consistency, showsVersion: false)
            }
            requests.withUnsafeBufferPointer { requests in
                clients.prefetch(UnsafeBufferPointer(rebasing: requests.prefix(LookAhead.countMax)))
                _ = clients.submitInPlace(requests, token: ClientToken(place: place, sequence: sequence).rawValue) {
                    _, reception in
                    if case .answered(let answer) = reception { written.append((sequence + UInt64(taken), Outcome(answer))) }
                    taken += 1
                    return true
                }
            }
        }
        writesEnd = answers.tail
        for item in written { complete(item.sequence, with: item.outcome, servedBy: clients.node) }
        return taken
    }

    private func sendBare(
        _ command: RESPCommand, keyAt index: Int, in database: Database, isWrite: Bool, _ slot: Slot, _ sequence: UInt64
    ) {
        let name: [UInt8] = database.name(of: command[index])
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
        let slot: Slot = open.reply.split.parts[part].slot
        let outcome: Outcome = noteSeen(outcome, slot, servedBy: server)
        switch outcome {
        case .found, .notFound: noteLookUp(outcome)
        case .answer: noteRead(outcome, in: slot, servedBy: server)
        default: note(outcome, slot)
        }
        open.reply.add(outcome, ofPart: part)
        if open.isInRounds {
            answers.answer(sequence) { _, _ in }
            return open.job?.onPartAnswered() ?? ()
        }
        if sequence != open.lastSequence { answers.answer(sequence) { _, _ in } }
        guard open.reply.isComplete else { return }
        if let fault = open.retryableFault { return retries.refuse(open.lastSequence, retryable: fault) }
        let reply: Output = reply(to: open)
        answers.answer(open.lastSequence) { _, output in if !open.isMuted { output += reply } }
    }

    /// A command of the node may look at this connection's answers, so the reply cannot be written into them directly.
    func reply(to open: OpenSplit) -> Output {
        var writer: RESPWriter = RESPWriter(open.version)
        if let transaction = open.transaction {
            transaction.write(at: now, to: &writer, serve: serve, nextFromSlot: open.reply.write)
        } else {
            open.reply.write(to: &writer)
        }
        noteError(writer.output, place: nil)
        return writer.output
    }
}
