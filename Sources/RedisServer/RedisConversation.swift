import TorcBase
import TorcConnections
import TorcCoordination
import TorcInterface
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// A client that speaks the Redis protocol.
///
/// Commands on keys are pipelined, as far as `ConnectionOrder` allows.
/// A command that reads many slots, or depends on earlier replies, is a job: it starts once all
/// earlier commands are answered, and blocks all later ones until it ends.
final class RedisConversation: Conversation {
    enum Open {
        // Large cases are indirect, to keep the queue compact.
        /// A bare GET or SET that was taken from the read buffer.
        case plainGet(RESPVersion)
        case plainSet(Slot, RESPVersion)
        /// Any other command from the read buffer, with its index in the command table.
        case command(Slot, place: UInt16, runsScript: Bool)
        case transaction(TransactionReader.Open)
        /// A bare GET that came through the session, and may be answered by any copy.
        case get(Slot, RESPVersion)
        /// A bare GET or SET whose reply is not written: CLIENT REPLY.
        case muted(Slot)
        case part(OpenSplit, Int32)
        indirect case procedure(PreparedProcedure, Slot, isMuted: Bool)
        case sent(SentCommand)
        /// The list or bundle of `PipelineJob`.
        case pipeline(runsScript: Bool)
        /// A request of the job, with its continuation.
        indirect case question((Outcome) -> Void)
    }

    /// The owning connection keeps this alive. It is unmanaged to avoid reference counting for every command.
    unowned(unsafe) let clients: Clients
    let redis: RedisNode
    let place: Int
    var session: RedisSession
    let reader = RESPReader()
    var ahead = LookAhead()
    var answers: AnswerQueue<Open>
    var order: ConnectionOrder = ConnectionOrder()
    /// The pieces of long replies received so far, by sequence, and their total size.
    private var pieces: [UInt64: Output] = [:]
    private var pieceBytes = 0
    /// Bytes of script texts sent since the connection last had nothing under way.
    var scriptBytesUnderWay: Int = 0
    /// How often input has arrived, and the libraries that were read when it had arrived that often.
    private(set) var inputCount: UInt64 = 0
    var snapshotRequest: SnapshotRequest = SnapshotRequest()
    var readFunctions: (set: FunctionSet, inputCount: UInt64)?
    private(set) lazy var ringQueries: RingQueries = RingQueries(of: self)
    var job: (any RedisJob)?
    /// A job that starts once all earlier commands are answered.
    var nextJob: (any RedisJob)?
    /// The latest write that took effect.
    var lastWrite: (slot: Slot, version: Version)? {
        didSet {
            if earlyWrites.databases.areAny { noteEarlyWrite() }
            tracker?.noteOwnWrite(session.layout == .oneShard ? lastWrite.map { (Slot(key: []), $0.version) } : lastWrite)
        }
    }
    let earlyWrites: EarlyWrites
    var ownEarlyWrites: EarlyWrites.Record?
    /// The sequence after that of the latest write that was sent.
    var writesEnd: UInt64 = 0
    /// The versions that the client has seen, or nil if it reads from leaders.
    var seen: SeenVersions?
    /// True if the client has read from a local copy. No version is recorded for that, since a local copy never goes back.
    var hasReadHere = false
    /// True if the client has read any key.
    var hasRead = false
    let begin: Timestamp
    /// Nil until the client subscribes or runs MONITOR.
    var subscriber: Subscriber?
    /// Nil unless CLIENT TRACKING is on.
    var tracker: Tracker?
    private(set) lazy var timer: CommandTimer = CommandTimer(of: self)
    private(set) lazy var pipeline: PipelineJob = PipelineJob(of: self)
    private(set) lazy var retries: RetryGuard = RetryGuard(of: self)
    /// The client's address, for the slow log and MONITOR. Looking it up takes a system call.
    lazy var address: String = clients.connection(at: place)?.remoteAddress?.description ?? ""
    var heldOutcomes: [UInt64: HeldOutcome] = [:]
    /// Nil unless other nodes have yet to confirm what it has published.
    var publisherReplies: PublisherReplies?
    /// Changes of its subscriptions that other nodes have not confirmed yet.
    var unconfirmedSubscriptions: Int = 0
    /// True once a command that `isWork` has been taken up. Plain commands set `hasRead` instead.
    var hasSentWork: Bool = false
    /// The loop time before which `IdleClients` does not count it as idle; 0 until the first check.
    var busyUntil: UInt64 = 0

    init(_ redis: RedisNode, place: Int, firstSequence: UInt64) {
        self.redis = redis
        clients = redis.clients
        self.place = place
        earlyWrites = redis.earlyWrites
        answers = AnswerQueue(first: firstSequence)
        session = RedisSession(id: redis.nextClientID())
        begin = clients.ring?.time ?? Timestamp(milliseconds: clients.loop.walltime)
        followLayout()
    }

    func followLayout() {
        (session.layout, session.isOfCluster) = (clients.layout, redis.redirects)
        ahead.removeAll()
        ahead.database = session.database
        if seen != nil { followSession() }
        followOrder()
    }

    /// The libraries that all commands in the read buffer may use; nil if the ring has to be asked.
    var currentFunctions: FunctionSet? { readFunctions?.inputCount == inputCount ? readFunctions?.set : nil }

    private var transactions: TransactionReader { TransactionReader(conversation: self) }

    var speaks: ProtocolKind { .resp }
    var openRequests: Int { answers.count }
    var answerBytes: Int { answers.bytes &+ pieceBytes &+ (publisherReplies?.bytes ?? 0) }
    var hasOutput: Bool { answers.hasOutput || publisherReplies != nil }
    var output: Output { publisherReplies?.pass(answers.output) ?? answers.output }
    var isBlocked: Bool { job.map { !$0.isOver } ?? (nextJob != nil && !answers.isEmpty) }
    var isMuted: Bool { session.muting == .all }
    var isChangingUsers: Bool { job is UsersJob }
    var nextSequence: UInt64 { answers.tail }
    var pendingBytes: Int { reader.pendingBytes }
    var untakenBytes: Int { job == nil ? reader.pendingBytes : reader.pendingBytes - pipeline.sentBytes }
    /// The ring's time of day, by which keys expire, as of the latest turn that had a request.
    var now: Timestamp { clients.time ?? Timestamp(milliseconds: clients.loop.walltime) }
    /// Whether the client may have sent commands that are not taken up yet.
    var hasUntakenInput: Bool { reader.pendingBytes > 0 || clients.connection(at: place)?.isPaused == true }
    var freeInputBytes: Int { reader.freeBytes }

    func append(_ bytes: UnsafeRawBufferPointer) {
        inputCount &+= 1
        reader.append(bytes)
        ahead.removeAll()
    }

    func clearOutput() {
        answers.clearOutput()
        if publisherReplies?.isIdle == true { publisherReplies = nil }
    }

    /// An incomplete command is ignored.
    func endInput() {}

    func dropInput(_ reason: String) {
        if job is PipelineJob { return pipeline.dropInputAfterwards(reason) }
        reader.removeAll()
        ahead.removeAll()
        say { $0.error("ERR \(reason)") }
    }

    func hurry() { job?.hurry() }

    func close() {
        leaveOrphans()
        publishHeldOutcomes()
        endListening()
        endTracking()
        timer.close()
        retries.close()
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
        if unconfirmedSubscriptions > 0, !isSubscriptionNext {
            schedule(ClosureJob { $0.end {} })
            return .blocked
        }
        followOrder()
        if isStrict || isResuming, pipeline.begin() { return .taken }
        if takePlain(openMax: openMax) || takePublications(from: reader) || takeCommands(openMax: openMax)
            || transactions.take(openMax: openMax)
        {
            return reader.pendingBytes == 0 ? .takenAll : .taken
        }
        if mustNextCommandWait() {
            nextJob = Barrier()
            return .blocked
        }
        do throws(RESPFault) {
            guard let command = try reader.next() else { return .needsBytes }
            let step = take(command)
            return step == .taken && reader.pendingBytes == 0 && nextJob == nil && (job == nil || job?.sentCommand != nil)
                ? .takenAll : step
        } catch {
            if error.consequence == .closesAtOnce { return .isHTTP }
            if error.consequence == .none { session.refuseCommand() }
            say { $0.error(Array("ERR ".utf8) + error.message) }
            return error.consequence == .closes ? .ends : .taken
        }
    }

    /// Queues an immediate reply behind all earlier ones.
    func say(_ write: (inout RESPWriter) -> Void) {
        let sentCount: UInt64? = redis.channels.router?.sentCount
        defer { awaitDelivery(since: sentCount) }
        guard session.muting == .none else {
            // The closure may have side effects, so it runs anyway.
            var unheard = RESPWriter(session.version)
            return write(&unheard)
        }
        let version = session.version
        answers.appendAnswer { Self.append(to: &$0, version, write) }
    }

    /// Appends to `output` without copying it.
    static func append(to output: inout Output, _ version: RESPVersion, _ write: (inout RESPWriter) -> Void) {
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
        finish(sequence, with: outcome, servedBy: server)
        releaseHeldOutcomes()
    }

    func finish(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        guard let open = answers.waiting(sequence) else { return }
        let sentCount: UInt64? = redis.channels.router?.sentCount
        defer { awaitDelivery(since: sentCount) }
        redis.noteLostMessages(of: open, outcome)
        if outcome.isTransientFailure, retries.fail(open, sequence, with: outcome) { return }
        switch open {
        case .get(let slot, let version):
            let outcome: Outcome = noteSeen(outcome, slot, servedBy: server)
            noteLookUp(outcome)
            answer(sequence, version) { $0.replyToGet(outcome) }
        case .plainGet(let version):
            noteUnversioned(outcome, servedBy: server)
            notePlain(outcome)
            answer(sequence, version) { $0.replyToGet(outcome) }
        case .plainSet(let slot, let version):
            note(outcome, slot)
            notePlain(outcome)
            answer(sequence, version) { $0.replyToSet(outcome) }
        case .command(let slot, let place, let runsScript):
            if runsScript { noteScriptReports(in: outcome) }
            complete(sequence, commandAt: Int(place), in: slot, with: outcome, servedBy: server)
        case .transaction(let open): transactions.complete(sequence, of: open, with: outcome, servedBy: server)
        case .muted(let slot):
            note(outcome, slot)
            answers.answer(sequence) { _, _ in }
        case .part(let split, let part): complete(sequence, part: Int(part), of: split, with: outcome, servedBy: server)
        case .procedure(let prepared, let slot, let isMuted):
            if hold(outcome, of: prepared.call, sequence, servedBy: server) { return }
            note(outcome, of: prepared.procedure, slot, servedBy: server)
            let reply = reply(to: prepared, outcome)
            answers.answer(sequence) { _, output in if !isMuted { output += reply } }
        case .sent(let sent):
            note(outcome, of: sent.procedure, sent.slot, servedBy: server)
            sent.complete(sequence, with: outcome, in: self)
        case .pipeline(let runsScript):
            if runsScript { noteScriptReports(in: outcome) }
            answers.answer(sequence) { _, _ in }
            pipeline.onOutcome(outcome, servedBy: server)
        case .question(let handle):
            answers.answer(sequence) { _, _ in }
            handle(outcome)
        }
    }

    func answer(_ sequence: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        defer { releaseHeldOutcomes() }
        if case .reply(let reply) = answer, case .command(let slot, let place, _)? = answers.waiting(sequence) {
            note(reply, in: slot, commandPlace: Int(place))
            return answers.answer(sequence) { _, output in output.append(reply.resp) }
        }
        let isAnswered = answers.answerIfPlain(sequence) { open, output in
            switch (open, answer) {
            case (.plainGet(let version), .value(let entry)):
                if entry == nil { redis.counters.misses &+= 1 }
                Self.append(to: &output, version) { if let entry { $0.value(of: entry) } else { $0.null() } }
            case (.plainSet(let slot, let version), .written(let written, _)):
                lastWrite = (slot, written)
                seen?.see(written, in: slot)
                Self.append(to: &output, version) { $0.ok() }
            default: return false
            }
            return true
        }
        if !isAnswered { complete(sequence, with: Outcome(answer), servedBy: server) }
    }

    func take(_ piece: ArraySlice<UInt8>, ofReplyTo sequence: UInt64) -> PieceReception {
        guard answers.waiting(sequence) != nil else { return .unwanted }
        pieces[sequence, default: Output()].append(shared: Array(piece))
        pieceBytes += piece.count
        return .taken
    }

    func discardPieces(ofReplyTo sequence: UInt64) -> Bool {
        guard sequence + 1 == answers.tail else { return false }
        _ = takePieces(of: sequence)
        return true
    }

    func noteTransaction(writes: [KeyChange.Write], reported: KeyChange.Write) {
        tracker?.noteTransaction(writes: writes, reported: reported)
    }

    func takePieces(of sequence: UInt64) -> Output {
        guard !pieces.isEmpty, let output = pieces.removeValue(forKey: sequence) else { return Output() }
        pieceBytes -= output.count
        return output
    }

    func confirm(_ sequence: UInt64) -> Int {
        defer { releaseHeldOutcomes() }
        return answers.confirm(sequence)
    }

    /// No Redis command asks for a status.
    func completeStatus(_ sequence: UInt64, _ text: [UInt8]) {}

    func refuse(_ sequence: UInt64, _ reason: String) {
        complete(sequence, with: .unavailable(reason), servedBy: clients.node)
    }

    private func answer(_ sequence: UInt64, _ version: RESPVersion, _ write: (inout RESPWriter) -> Void) {
        answers.answer(sequence) { _, output in Self.append(to: &output, version, write) }
    }

    private func note(_ outcome: Outcome, of procedure: Procedure, _ slot: Slot, servedBy server: NodeID) {
        hasRead = true
        if procedure.isWrite { note(outcome, slot) } else { noteRead(outcome, in: slot, servedBy: server) }
    }

    func note(_ outcome: Outcome, _ slot: Slot) {
        switch outcome {
        case .written(let version, _, _):
            lastWrite = (slot, version)
            seen?.see(version, in: slot)
        case .aborted: _ = seen?.take(outcome, in: slot)
        default: break
        }
    }
}
