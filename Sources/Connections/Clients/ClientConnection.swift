import TorcBase
import TorcModel
import TorcRedis
import TorcRequests
import TorcUV

/// A client's connection. It decides when to read, write and close; its `Conversation` handles the protocol.
///
///     serving ── too many requests open or answers waiting, or `Intake` is full ──▶ paused
///        │    ◀──────── half of them answered, and room for more ─────────┘
///        │ ── the conversation is blocked ──▶ waiting
///        │    ◀──────── it is not any more ──────┘
///        │ ── it brings much, and the turn is full ──▶ late
///        │    ◀──────── its place in a later turn ──────┘
///        └── its input ends, or cannot be read on ──▶ ending ── all answered ──▶ closed
///
/// A paused connection neither reads nor starts buffered requests. A waiting or late one reads a little, to notice a disconnect
/// and to have requests ready. `Clients` and the connection keep each other alive until the stream has closed.
///
/// A client with unread replies is still served while `AnswerRoom` allows it, since it may write its whole pipeline before it
/// reads.
///
/// Invariant: a request that has arrived whole is taken up, even if its client has closed or reset the connection since. A broken
/// connection goes through the same phases, and only its answers are discarded. The exceptions are blocked requests (`hurry`), and
/// those that their client has given up (`AbandonedRequests`, `PauseRecovery`).
package final class ClientConnection {
    private enum Phase { case serving, late, paused, waiting, ending }

    /// The most that is read while waiting or late.
    private static let readAheadMax = 64 * 1024
    /// Reads of 64 KiB. A large value thus takes about 0.1 ms of each turn.
    private static let readsPerTurn = 2
    /// A connection may always buffer this much input, whatever the total.
    private static let inputBytesMin = 64 * 1024

    private let stream: TorcUV.Stream
    private let clients: Clients
    package let place: Int
    /// Set by `Access`; nil while unauthenticated.
    package var login: Login?
    /// Its client has logged in by itself, and will again when it reconnects.
    var hasLoggedIn = false
    package let conversation: any Conversation
    private var phase = Phase.serving
    /// True if the input ended while buffered requests were still waiting.
    private var hasEnded = false
    /// True once the kernel has told how the client closed. Replies that are written afterwards would blur that.
    private var isCloseKnown: Bool = false
    /// Bytes read since no request was open. They bound the size of the open requests.
    private var bytesAhead = 0
    /// An estimate from the latest answers. It bounds the open requests, since the size of a GET's answer is unknown.
    private var expectedAnswerBytes: Int
    /// The buffered input, as last reported to `Clients`.
    package private(set) var inputBytes = 0
    /// When it was read last, in the loop's time.
    package private(set) var lastRead: UInt64 = 0
    /// Whether `Clients` will call `endTurn`.
    var isTouched = false
    /// Whether `Clients` will call `serveArrival`.
    private var hasArrived = false
    /// Whether `Clients` will call `goOn` in a later turn.
    var hasPlaceInLine = false
    /// The memory of unread answers, as last reported to `Clients`.
    package private(set) var unreadBytes = 0
    /// When the client last read some of them, in the loop's time, and how much the stream had written by then.
    package private(set) var lastTaken: UInt64 = 0
    private var writesEnded = 0
    /// Whether `Clients` will call `look`.
    private var isWatched = false
    var intake: IntakeState = IntakeState()

    package init(_ stream: TorcUV.Stream, clients: Clients, place: Int, _ conversation: any Conversation) {
        self.stream = stream
        self.clients = clients
        self.place = place
        self.conversation = conversation
        expectedAnswerBytes = clients.limits.firstAnswerBytes
    }

    /// The sequence of the next request in this place.
    var nextSequence: UInt64 { conversation.nextSequence }
    package var remoteAddress: SocketAddress? { stream.remoteAddress }
    package var isEncrypted: Bool { stream.isEncrypted }
    package var user: [UInt8] { login?.user ?? User.defaultName }
    package var localAddress: SocketAddress? { stream.localAddress }

    /// Starts to serve; `firstBytes` have been read already.
    package func start(firstBytes: [UInt8]) {
        stream.readsPerTurn = Self.readsPerTurn
        stream.onRead = { [unowned self] in onRead($0) }
        stream.onEnd = { [unowned self] in onEnd() }
        stream.onBreak = { [unowned self] in onBreak() }
        stream.onDrained = { [unowned self] in
            countUnread()
            if phase != .late { goOn() }
        }
        stream.onClose = { [unowned self] _ in
            conversation.close()
            countInput()
            countUnread()
            if intake.isCharged { clients.intake.settle(self) }
            clients.remove(place)
        }
        clients.access.logOut(self)
        if clients.access.holds(self) { phase = .waiting }
        firstBytes.withUnsafeBytes { onRead($0) }
    }

    package func close() { stream.close() }

    package func setKeepAlive(seconds: Int) { stream.setKeepAlive(seconds: seconds) }

    package var isOpen: Bool { stream.isOpen }
    /// True once no answer can reach the client.
    package var isBroken: Bool { stream.isBroken }
    /// True if the client has closed or reset its side while a request was waiting.
    package var hasClientLeft: Bool { hasEnded || isBroken }
    /// Like `hasClientLeft`, but asks the kernel, so unread input does not hide the end.
    var isClosedByClient: Bool { stream.peerClose != nil }
    var isUnreadWithRequests: Bool {
        isOpen && !isCloseKnown
            && (phase == .paused || phase == .ending && (conversation.openRequests > 0 || conversation.isBlocked))
    }
    /// True while the socket is not read.
    package var isPaused: Bool { phase == .paused }

    /// How the client has closed the connection. It is returned only once.
    func takePeerClose() -> TorcUV.Stream.PeerClose? {
        guard !isCloseKnown, let close = stream.peerClose else { return nil }
        isCloseKnown = true
        return close
    }

    /// Whether the answer to that request, and to all before it, has been made.
    func hasAnswered(_ sequence: UInt64) -> Bool {
        conversation.nextSequence - UInt64(conversation.openRequests) > sequence
    }

    // MARK: - Requests

    private func onRead(_ bytes: UnsafeRawBufferPointer) {
        guard phase == .serving || phase == .late || phase == .waiting else { return }
        lastRead = clients.loop.turnTime
        clients.traffic.noteRead(bytes.count)
        bytesAhead += bytes.count
        conversation.append(bytes)
        switch phase {
        case .serving where bytes.count <= Arrivals.pieceBytesMax: return arrive()
        // This much of one request is the middle of a large value, so there is no work to postpone.
        case .serving: if clients.hasTime || conversation.pendingBytes > Self.readAheadMax { serve() } else { beLate() }
        case .late: boundInput()
        case .waiting, .paused, .ending: wait()
        }
        countInput()
    }

    private func arrive() {
        guard !hasArrived else { return }
        hasArrived = true
        clients.arrive(self)
    }

    /// Serves the input of this turn.
    func serveArrival() {
        guard hasArrived else { return }
        hasArrived = false
        guard phase == .serving else { return }
        serve()
        countInput()
    }

    private func countInput() {
        let bytes = stream.isOpen ? conversation.pendingBytes : 0
        let change = bytes - inputBytes
        inputBytes = bytes
        clients.countInput(change)
    }

    /// Whether its input may be dropped when all connections together buffer too much.
    var mayBeDropped: Bool { inputBytes > Self.inputBytesMin && stream.isOpen && phase != .ending }

    /// Drops its unfinished request.
    package func dropInput(_ reason: String) {
        conversation.dropInput(reason)
        countInput()
        end()
    }

    private func dropsAbandonedRequests() -> Bool {
        (hasArrived || phase != .serving || conversation.openRequests > 0 || conversation.isBlocked)
            && clients.abandoned.dropIfAbandoned(self)
    }

    private func onEnd() {
        guard !dropsAbandonedRequests() else { return }
        serveArrival()
        switch phase {
        case .ending: return
        case .waiting:
            hasEnded = true
            conversation.hurry()
        // Earlier input is served first.
        case .paused, .late: hasEnded = true
        case .serving where conversation.isBlocked:
            hasEnded = true
            wait()
        case .serving:
            conversation.endInput()
            end()
        }
    }

    private func onBreak() {
        guard !dropsAbandonedRequests() else { return }
        countUnread()
        conversation.hurry()
        onAnswer()
    }

    /// Serves the buffered input.
    private func serve() {
        clients.willHandOver()
        if clients.pauses.isActive, phase == .serving, !clients.pauses.admits(self) { return wait() }
        if clients.abandoned.isInputSuspect, clients.abandoned.dropsSuspectInput(of: self) { return }
        let bytes: Int = conversation.untakenBytes
        guard bytes >= Intake.bulkBytesMin, phase == .serving else { return takeRequests() }
        guard clients.intake.admits(self) else { return pause() }
        takeRequests()
        clients.intake.note(bytes - conversation.untakenBytes, of: self)
    }

    @inline(__always)
    private func takeRequests() {
        while phase == .serving, stream.isOpen {
            let openMax = requestsMax
            guard conversation.openRequests < openMax || isBegun, !isClogged else { return pause() }
            switch conversation.takeNext(openMax: openMax) {
            case .taken:
                if conversation.hasOutput { onAnswer() }
                // The clock is read only if input is left.
                if conversation.pendingBytes > 0, clients.isTurnFull { return beLate() }
            case .takenAll:
                if conversation.hasOutput { onAnswer() }
                return
            case .needsBytes: return
            case .blocked: return wait()
            case .ends: end()
            case .isHTTP: clients.dropHTTP(self)
            }
        }
    }

    // MARK: - Answers

    package func complete(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        hear { $0.complete(sequence, with: outcome, servedBy: server) }
    }

    package func answer(_ sequence: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        hear { $0.answer(sequence, answer, servedBy: server) }
    }

    /// One request has its answer.
    private func hear(_ answer: (any Conversation) -> Void) {
        guard stream.isOpen else { return }
        let before = conversation.answerBytes
        answer(conversation)
        expectAnswers(like: conversation.answerBytes - before)
        onAnswer()
    }

    private func expectAnswers(like bytes: Int) {
        expectedAnswerBytes = max(bytes, expectedAnswerBytes - expectedAnswerBytes / 8, 1)
    }

    package func confirm(_ sequence: UInt64) {
        guard stream.isOpen else { return }
        let before = conversation.answerBytes
        let count = conversation.confirm(sequence)
        if count > 0 { expectAnswers(like: (conversation.answerBytes - before) / count) }
        onAnswer()
    }

    package func completeStatus(_ sequence: UInt64, _ text: [UInt8]) {
        conversation.completeStatus(sequence, text)
        onAnswer()
    }

    /// Answers that the request was refused and had no effect.
    package func refuse(_ sequence: UInt64, _ reason: String) {
        conversation.refuse(sequence, reason)
        onAnswer()
    }

    /// The conversation has output, or can continue.
    package func onAnswer() {
        guard stream.isOpen else { return }
        guard conversation.answerBytes <= clients.limits.outputBytesMax else {
            return clients.drop(self, "\(conversation.answerBytes) bytes of answers to it are under way")
        }
        clients.touch(self)
    }

    /// Writes the answers of this turn.
    package func endTurn() {
        isTouched = false
        guard stream.isOpen else { return }
        write(conversation.output)
        conversation.clearOutput()
        if intake.isCharged { clients.intake.settle(self) }
        onWritten()
    }

    private func write(_ output: Output) {
        clients.traffic.noteWrite(output.count)
        output.forEachPiece(bytes: { stream.write($0) }, shared: { stream.write(shared: [$0]) })
        countUnread()
    }

    /// Whether it still receives pushed messages.
    package var isListening: Bool { stream.isOpen && phase != .ending }

    /// All output that the kernel has not accepted yet.
    package var waitingBytes: Int { unreadBytes + conversation.answerBytes }

    /// - Precondition: no earlier answer is waiting.
    package func write(unasked bytes: [UInt8]) {
        guard isListening else { return }
        clients.traffic.noteWrite(bytes.count)
        stream.write(bytes)
        countUnread()
    }

    private func countUnread() {
        let bytes = stream.writeQueueMemory
        guard bytes != unreadBytes else { return }
        let change = bytes - unreadBytes
        unreadBytes = bytes
        if bytes > 0, !isWatched {
            isWatched = true
            lastTaken = clients.loop.turnTime
            clients.watch(self)
        }
        clients.countUnread(change)
        if login == nil, !clients.access.guests.note(unread: bytes, at: place), isOpen { drop() }
    }

    /// Checks the client's progress.
    /// - Returns: whether it still has unread answers.
    package func look() -> Bool {
        let before = unreadBytes
        countUnread()
        if unreadBytes < before || stream.writesEnded != writesEnded {
            writesEnded = stream.writesEnded
            lastTaken = clients.loop.turnTime
        }
        if phase == .paused, mayGoOn { clients.goOnNextTurn(self) }
        isWatched = unreadBytes > 0
        return isWatched
    }

    /// Ends it at once, answered or not.
    package func drop() {
        stream.close()
        countUnread()
    }

    private func onWritten() {
        switch phase {
        case .serving: if isClogged { pause() }
        case .late: return
        case .paused, .waiting: if mayGoOn { clients.goOnNextTurn(self) }
        case .ending:
            // Pending output is written first.
            let isDone = conversation.openRequests == 0 && !conversation.isBlocked && !conversation.hasOutput
            if isDone { stream.shutdownAfterWrites() }
        }
    }

    // MARK: - Phases

    /// How many requests may be open, so that their answers stay near `outputBytesAhead`. After `requestBytesAhead` of input, and while
    /// the node is nearly full, all must be answered first.
    private var requestsMax: Int {
        guard bytesAhead <= clients.limits.requestBytesAhead, clients.requests?.isNearlyFull != true else { return 0 }
        let countMax: Int = clients.isSplitDue ? clients.limits.requestsBeforeSplitMax : clients.limits.pipelinedRequestsMax
        return max(1, min(clients.limits.outputBytesAhead / expectedAnswerBytes, countMax))
    }
    /// Answers that wait for earlier ones drain whatever the client does, so they have a lower limit than unread ones.
    private var isClogged: Bool {
        conversation.answerBytes > clients.limits.outputBytesToPause || unreadBytes > clients.room.unreadBytesToPause
    }
    private var mayGoOn: Bool {
        !isClogged && !conversation.isBlocked && conversation.openRequests <= requestsMax / 2
    }

    /// True if no request is open.
    private var isBegun: Bool {
        guard conversation.openRequests == 0 else { return false }
        bytesAhead = 0
        return true
    }

    private func pause() {
        phase = .paused
        stream.pauseReading()
        clients.abandoned.onStoppedReading(self)
    }

    private func wait() {
        if conversation.untakenBytes > Self.readAheadMax, !clients.pauses.drains(self) {
            pause()
        } else {
            phase = .waiting
            stream.resumeReading()
        }
        if hasClientLeft { conversation.hurry() }
    }

    /// Yields to the other connections, and to this turn's answers.
    private func beLate() {
        // The command that was just taken up may have ended the connection.
        guard phase != .ending else { return }
        phase = .late
        boundInput()
        clients.goOnNextTurn(self)
    }

    /// Resumes the conversation even without new input.
    package func goOnSoon() { if phase == .serving { phase = .waiting } }

    private func boundInput() {
        if conversation.untakenBytes > Self.readAheadMax { stream.pauseReading() }
    }

    package func goOn() {
        guard phase == .late || (phase == .paused || phase == .waiting) && mayGoOn, stream.isOpen else { return }
        phase = .serving
        serve()
        countInput()
        guard phase == .serving else { return }
        if hasEnded { return onEnd() }
        stream.resumeReading()
    }

    /// Takes no more requests; closes when all that it has are answered.
    package func end() {
        phase = .ending
        stream.pauseReading()
        if isUnreadWithRequests { clients.abandoned.onStoppedReading(self) }
        clients.touch(self)
    }
}
