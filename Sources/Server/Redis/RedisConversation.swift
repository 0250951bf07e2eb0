import TorcProcedures
import TorcProtocol
import TorcRedis

/// A client that speaks the Redis protocol.
///
/// Commands on keys are taken up one behind the other without waiting for answers; the coordinator keeps the order of
/// those of one slot. What looks at many slots, or at what was answered before, is a job: it begins when all before it
/// is answered, and nothing behind it is taken up until it is done.
final class RedisConversation: Conversation {
    enum Open {
        // What most are is small, so that a queue of them is.
        indirect case call(Call, Slot, RESPVersion)
        case plainGet(RESPVersion)
        case plainSet(Slot, RESPVersion)
        case increment(Slot, RESPVersion)
        indirect case part(PartGatherer, Int, Slot)
        indirect case transaction(TransactionCall, RESPVersion)
        indirect case procedure(PreparedProcedure, Slot, isMuted: Bool)
        case series(CommandSeries)
        /// Its reply is not written: CLIENT REPLY. The commands of a transaction are carried out all the same.
        indirect case muted(Slot, TransactionCall?)
        /// A question of the job.
        indirect case question(any RedisJob, Int)
    }

    /// Kept by the connection, which keeps this: what is asked of it with every command is not to be counted.
    unowned(unsafe) let clients: Clients
    let place: Int
    var session: RedisSession
    let reader = RESPReader()
    var ahead = LookAhead()
    var foresight = KeyForesight()
    var answers: AnswerQueue<Open>
    /// Of long replies that have not come whole.
    var pieceBytes = 0
    var job: (any RedisJob)?
    /// It waits until all before it is answered.
    var nextJob: (any RedisJob)?
    /// The latest write that took effect.
    var lastWrite: (slot: Slot, version: Version)?
    /// What a client that reads from copies has seen; nil: it asks who leads the key.
    var seen: SeenVersions?
    /// Whether it was shown a copy of this node, of which no version was noted: such a copy never goes back.
    var hasReadHere = false
    /// Whether it was shown anything under a key.
    var hasRead = false
    let begin: Timestamp
    /// Nil: it has not listened to anything.
    var subscriber: Subscriber?
    let timed = TimedCommands()

    init(clients: Clients, place: Int, firstSequence: UInt64) {
        self.clients = clients
        self.place = place
        answers = AnswerQueue(first: firstSequence)
        session = RedisSession(id: clients.redis.nextClientID())
        session.obstacle = { [unowned clients] in clients.redis.obstacle() }
        begin = clients.redis.ring?.time ?? Timestamp(milliseconds: clients.loop.walltime)
    }

    var speaks: ProtocolKind { .resp }
    var openRequests: Int { answers.count }
    var answerBytes: Int { answers.bytes &+ pieceBytes }
    var hasOutput: Bool { answers.hasOutput }
    var output: Output { answers.output }
    /// Not what a session answers by itself, as PING.
    var showsData = false
    var isBlocked: Bool { job.map { !$0.isOver } ?? (nextJob != nil && !answers.isEmpty) }
    var nextSequence: UInt64 { answers.tail }
    var pendingBytes: Int { reader.pendingBytes }
    /// The ring's time of day, by which keys expire, in the turn in which the node was asked for something last.
    var now: Timestamp { clients.redis.time ?? Timestamp(milliseconds: clients.loop.walltime) }
    var freeInputBytes: Int { reader.freeBytes }

    func append(_ bytes: UnsafeRawBufferPointer) {
        reader.append(bytes)
        ahead.removeAll()
    }

    func clearOutput() {
        answers.clearOutput()
        showsData = false
    }

    /// What it holds of a command is of no use.
    func endInput() {}

    func dropInput(_ reason: String) {
        reader.removeAll()
        ahead.removeAll()
        foresight = KeyForesight()
        say { $0.error("ERR \(reason)") }
    }

    func hurry() { job?.hurry() }

    func close() {
        leaveOrphans()
        endListening()
        timed.items = Deque()
        job?.cancel()
        job = nil
        nextJob = nil
    }

    // MARK: Commands

    func takeNext(openMax: Int) -> ConversationStep {
        guard job == nil else { return takeHeld() }
        if let next = nextJob {
            guard answers.isEmpty else { return .blocked }
            nextJob = nil
            begin(next)
            return .taken
        }
        if takePlain(openMax: openMax) { return reader.pendingBytes == 0 ? .takenAll : .taken }
        if takePublications(from: reader) { return reader.pendingBytes == 0 ? .takenAll : .taken }
        if session.database == .zero { foresight.look(into: reader, by: clients) }
        if takeInPlace() { return reader.pendingBytes == 0 ? .takenAll : .taken }
        do throws(RESPFault) {
            guard let command = try reader.next() else { return .needsBytes }
            let step = take(command)
            return step == .taken && reader.pendingBytes == 0 && nextJob == nil && (job == nil || job?.series != nil)
                ? .takenAll : step
        } catch {
            if error.consequence == .closesAtOnce { return .isHTTP }
            if error.consequence == .none { session.refuseCommand() }
            say { $0.error(Array("ERR ".utf8) + error.message) }
            return error.consequence == .closes ? .ends : .taken
        }
    }

    func lookAhead(_ see: (RequestView) -> Void) {
        guard job == nil, nextJob == nil, session.takesPlain, clients.redis.takesPlain else { return }
        ahead.showOnly(in: reader, gets: session.levelOfPlain(isWrite: false), see)
    }

    /// What `take` would come to, with fewer steps: hands the plain commands that have come to the coordinator.
    /// - Returns: whether any was taken up.
    private func takePlain(openMax: Int) -> Bool {
        guard session.takesPlain, clients.redis.takesPlain, ahead.look(into: reader), seen == nil || hasAtHand(ahead.waiting)
        else { return false }
        var counts = PlainCounts()
        // Of those whose answers are to be confirmed, the latest.
        var found: UInt64?
        // Answered before any that waits.
        var (direct, isFree) = (0, answers.isEmpty)
        let outputMax = clients.limits.outputBytesToPause
        var writer = RESPWriter(session.version, output: answers.lendOutput())
        counts.all = ahead.hand(
            to: clients, from: reader, gets: session.levelOfPlain(isWrite: false), writes: session.levelOfPlain(isWrite: true),
            token: ClientToken(place: place, sequence: answers.tail).rawValue
        ) { request, reception in
            if isFree {
                if case .answered(let answer) = reception {
                    write(answer, to: request, &writer, &counts)
                    direct += 1
                    return writer.output.count < outputMax
                }
                answers.pass(direct)
                isFree = false
            }
            switch reception {
            case .answered(let answer):
                answers.appendAnswer { Self.append(to: &$0, session.version) { write(answer, to: request, &$0, &counts) } }
            case .unconfirmed(let answer):
                found = answers.append(open(request), behind: found) {
                    Self.append(to: &$0, session.version) { write(answer, to: request, &$0, &counts) }
                }
            case .underWay:
                counts.note(request.kind)
                _ = answers.append(open(request))
                return answers.count < openMax
            }
            return true
        }
        if isFree { answers.pass(direct) }
        answers.takeBack(writer.output)
        pass(counts)
        return counts.all > 0
    }

    private func open(_ request: RequestView) -> Open {
        switch request.kind {
        case .get, .other: .plainGet(session.version)
        case .set: .plainSet(request.slot, session.version)
        case .add: .increment(request.slot, session.version)
        }
    }

    @inline(__always)
    private func write(_ answer: AnswerView, to request: RequestView, _ writer: inout RESPWriter, _ counts: inout PlainCounts) {
        switch answer {
        case .value(let entry?): writer.value(of: entry)
        case .value(nil):
            writer.null()
            counts.misses += 1
        case .written(let version, _):
            writer.ok()
            counts.sets += 1
            lastWrite = (request.slot, version)
            seen?.see(version, in: request.slot)
        }
    }

    /// Plain commands, which were taken ahead, are taken up.
    private func pass(_ counts: PlainCounts) {
        guard counts.all > 0, let last = ahead.lastTaken else { return }
        showsData = true
        hasRead = true
        reader.skip(last.command)
        foresight.pass(counts.all)
        session.notePlain(last.command)
        clients.redis.counters.add(counts)
    }

    /// A reply that is known at once, behind all before it.
    func say(_ write: (inout RESPWriter) -> Void) {
        guard session.muting == .none else {
            // What it does besides is done.
            var unheard = RESPWriter(session.version)
            return write(&unheard)
        }
        let version = session.version
        answers.appendAnswer { Self.append(to: &$0, version, write) }
    }

    /// Writes behind what `output` has, without a copy of it.
    private static func append(to output: inout Output, _ version: RESPVersion, _ write: (inout RESPWriter) -> Void) {
        var writer = RESPWriter(version, output: output)
        output = Output()
        write(&writer)
        output = writer.output
    }

    func say(_ output: Output) {
        guard session.muting == .none else { return }
        answers.appendAnswer { $0 += output }
    }

    // MARK: Answers

    func complete(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        guard let open = answers.waiting(sequence) else { return }
        showsData = true
        switch open {
        case .call(let call, let slot, let version):
            let outcome = noteSeen(outcome, slot)
            note(outcome, slot)
            if !call.isWrite { noteLookUps(outcome) }
            reply(sequence, version) { call.reply.write(outcome, to: call.steps, at: now, to: &$0) }
        case .plainGet(let version):
            notePlain(outcome)
            answer(sequence, version) { Reply.writeGet(outcome, at: now, to: &$0) }
        case .plainSet(let slot, let version):
            note(outcome, slot)
            notePlain(outcome)
            answer(sequence, version) { Reply.writeSet(outcome, at: now, to: &$0) }
        case .increment(let slot, let version):
            note(outcome, slot)
            notePlain(outcome)
            answer(sequence, version) { Reply.writeIncrement(outcome, at: now, to: &$0) }
        case .transaction(let transaction, let version):
            if let slot = transaction.slot { note(outcome, slot) }
            replyToTransaction(sequence, version) { transaction.write(outcome, at: now, to: &$0, serve: serve) }
        case .procedure(let prepared, let slot, let isMuted):
            note(outcome, slot)
            hasRead = true
            if !prepared.procedure.isWrite { seen?.seeUnknown(in: slot) }
            let reply = reply(to: prepared, outcome)
            answers.answer(sequence) { _, output in if !isMuted { output += reply } }
        case .series(let series):
            note(outcome, series.slot)
            complete(sequence, of: series, with: outcome)
        case .muted(let slot, let transaction):
            note(outcome, slot)
            var unheard = RESPWriter(session.version)
            transaction?.write(outcome, at: now, to: &unheard, serve: serve)
            answers.answer(sequence) { _, _ in }
        case .part(let gatherer, let part, let slot):
            let outcome = noteSeen(outcome, slot)
            note(outcome, slot)
            if !gatherer.call.isWrite { noteLookUps(outcome) }
            gatherer.take(part, outcome)
            if sequence != gatherer.last { answers.answer(sequence) { _, _ in } }
            guard gatherer.isComplete else { return }
            let write = { (writer: inout RESPWriter) in gatherer.write(at: self.now, to: &writer, serve: self.serve) }
            if gatherer.isOfTransaction {
                replyToTransaction(gatherer.last, gatherer.version, write)
            } else {
                reply(gatherer.last, gatherer.version, write)
            }
        case .question(let job, let tag):
            answers.answer(sequence) { _, _ in }
            job.take(outcome, of: tag)
        }
    }

    func answer(_ sequence: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        let isAnswered = answers.answerIfPlain(sequence) { open, output in
            switch (open, answer) {
            case (.plainGet(let version), .value(let entry)):
                if entry == nil { clients.redis.counters.misses &+= 1 }
                Self.append(to: &output, version) { if let entry { $0.value(of: entry) } else { $0.null() } }
            case (.plainSet(let slot, let version), .written(let written, _)):
                lastWrite = (slot, written)
                seen?.see(written, in: slot)
                Self.append(to: &output, version) { $0.ok() }
            default: return false
            }
            return true
        }
        if isAnswered { showsData = true } else { complete(sequence, with: Outcome(answer), servedBy: server) }
    }

    func confirm(_ sequence: UInt64) -> Int {
        showsData = true
        return answers.confirm(sequence)
    }

    /// Nothing of the Redis protocol asks for it.
    func completeStatus(_ sequence: UInt64, _ text: [UInt8]) {}

    func refuse(_ sequence: UInt64, _ reason: String) {
        complete(sequence, with: .unavailable(reason), servedBy: clients.node)
    }

    private func answer(_ sequence: UInt64, _ version: RESPVersion, _ write: (inout RESPWriter) -> Void) {
        answers.answer(sequence) { _, output in Self.append(to: &output, version, write) }
    }

    private func note(_ outcome: Outcome, _ slot: Slot) {
        switch outcome {
        case .written(let version, _, _), .batch(let version, _, _):
            lastWrite = (slot, version)
            seen?.see(version, in: slot)
        case .conflict, .aborted:
            hasRead = true
            _ = seen?.take(outcome, in: slot)
        default: break
        }
    }

    /// As `reply`. A command of the node may look at the answers of this connection (INFO, CLIENT LIST): nobody else has them
    /// in hand while it writes.
    private func replyToTransaction(_ sequence: UInt64, _ version: RESPVersion, _ write: (inout RESPWriter) -> Void) {
        var writer = RESPWriter(version)
        write(&writer)
        reply(sequence, version) { $0.output += writer.output }
    }

    /// As `answer`; the reply may be an error.
    private func reply(_ sequence: UInt64, _ version: RESPVersion, _ write: (inout RESPWriter) -> Void) {
        answers.answer(sequence) { _, output in
            let start = output.bytes.count
            Self.append(to: &output, version, write)
            if start < output.bytes.count, output.bytes[start] == UInt8(ascii: "-") {
                clients.redis.counters.fail(output.bytes[start...])
            }
        }
    }
}
