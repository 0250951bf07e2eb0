import TorcBase
import TorcConnections
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcUV

/// Replies to commands that the ring could not serve.
///
/// Invariant: no reply makes a client library repeat a write that took effect. Libraries resend on `TRYAGAIN` and on their own
/// timeouts, and some resend a whole pipeline. So:
/// - Only the last command that a client has sent gets `TRYAGAIN`. Any other gets `UNAVAILABLE`.
/// - Once a pipeline has waited out one deadline, its remaining commands fail at once instead of each waiting for another.
/// - django-redis takes any error of its increment script for an overflow, and falls back to GET and SET, which loses concurrent
///   increments. So that script's connection is closed instead.
final class RetryGuard {
    /// A `TRYAGAIN` that waits to see whether more of its pipeline arrives.
    private struct HeldRefusal {
        let fault: RedisFault
        let sequence: UInt64
        /// The command table entry that counts the failure.
        let command: Int?
        let timer: Timer
    }

    /// Long enough for the rest of a pipeline to cross the network. It also paces clients that retry without a pause.
    private static let holdTime: Duration = .milliseconds(50)
    /// Input that has waited this long when a command fails is shed, in milliseconds.
    private static let inputAgeMax: UInt64 = 1_000
    /// A connection that is not being read has more of its pipeline in the kernel. This is the time for reading it, in milliseconds.
    private static let backlogTime: UInt64 = 250
    /// The SHA-1s of that script's two forms by their lengths, the same in django-redis 4.12 to 7.0.
    private static let incrementScripts: [(size: Int, sha: String)] = [
        (240, "f4a7da3e5d8ea3b46642af08427151cae0190400"), (87, "4d15273b16b10c15e1d9202cbe93c959ab7d250b"),
    ]

    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    private var heldRefusal: HeldRefusal?
    /// The connection's `lastRead` when its input was last shed.
    private var shedRead: UInt64 = 0
    /// Input that is read before this time of the loop is shed too.
    private var shedUntil: UInt64 = 0
    /// The sequence number of the latest increment script.
    private var incrementSequence: UInt64?

    init(of conversation: RedisConversation) { self.conversation = conversation }

    private var loop: Loop { conversation.clients.loop }
    private var connection: ClientConnection? { conversation.clients.connection(at: conversation.place) }

    func close() { heldRefusal.take()?.timer.close() }

    /// Call this before the script's command gets its sequence number.
    func note(script text: UnsafeRawBufferPointer) {
        for known in Self.incrementScripts
        where known.size == text.count && ScriptCache.sha(of: text).elementsEqual(known.sha.utf8) {
            if conversation.answers.isEmpty { incrementSequence = conversation.answers.tail }
        }
    }

    /// Handles a request that the ring could not serve.
    /// - Returns: whether the request is answered.
    @inline(never)
    func fail(_ open: RedisConversation.Open, _ sequence: UInt64, with outcome: Outcome) -> Bool {
        if sequence == incrementSequence, closeInsteadOfFailing(open, sequence) { return true }
        shedOverdueInput()
        let fault = RedisFault(ofProcedure: outcome)
        guard fault.isRetryable else { return false }
        switch open {
        case .get, .plainGet, .plainSet: break
        case .command: _ = conversation.takePieces(of: sequence)
        case .transaction(let open):
            refuse(sequence, retryable: fault, after: open.repliesBeforeExec)
            return true
        case .procedure(let prepared, _, isMuted: false): prepared.note(outcome)
        case .procedure, .sent, .part, .muted, .pipeline, .question: return false
        }
        refuse(sequence, retryable: fault)
        return true
    }

    /// A pipeline gets its errors as usual, since its client may resend all of it after a close.
    private func closeInsteadOfFailing(_ open: RedisConversation.Open, _ sequence: UInt64) -> Bool {
        guard conversation.answers.count == 1, !conversation.hasUntakenInput else { return false }
        if case .sent(let sent) = open, conversation.job === sent { conversation.job = nil }
        conversation.answers.answer(sequence) { _, _ in }
        connection?.end()
        return true
    }

    /// Answers an open request with `TRYAGAIN` if that is safe, and else with `UNAVAILABLE`.
    /// - Parameter replies: those that go before it.
    func refuse(_ sequence: UInt64, retryable fault: RedisFault, after replies: Output = Output()) {
        guard isLastSent(sequence) else { return write(fault.withoutRetry, to: sequence, command: nil, after: replies) }
        conversation.answers.answer(sequence) { _, output in output += replies }
        hold(fault, command: nil)
    }

    /// The same for the latest command, which has no open request.
    func refuse(retryable fault: RedisFault, command: Int?) {
        guard conversation.answers.tail != incrementSequence else { return connection?.end() ?? () }
        if conversation.session.muting == .none { hold(fault, command: command) }
    }

    private func hold(_ fault: RedisFault, command: Int?) {
        let sequence = conversation.answers.append(.question { _ in })
        releaseRefusal()
        guard isLastSent(sequence) else { return write(fault.withoutRetry, to: sequence, command: command) }
        let timer = Timer(loop) { [weak self, weak conversation] in
            guard let self, let conversation else { return }
            releaseRefusal()
            conversation.releaseHeldOutcomes()
            connection?.onAnswer()
        }
        timer.start(after: Self.holdTime)
        heldRefusal = HeldRefusal(fault: fault, sequence: sequence, command: command, timer: timer)
    }

    private func releaseRefusal() {
        guard let held = heldRefusal.take() else { return }
        held.timer.close()
        write(isLastSent(held.sequence) ? held.fault : held.fault.withoutRetry, to: held.sequence, command: held.command)
    }

    private func isLastSent(_ sequence: UInt64) -> Bool {
        sequence + 1 == conversation.answers.tail && conversation.job == nil
            && (conversation.nextJob == nil || conversation.nextJob is Barrier) && !conversation.hasUntakenInput
    }

    private func write(_ fault: RedisFault, to sequence: UInt64, command: Int?, after replies: Output = Output()) {
        var writer = RESPWriter(conversation.session.version)
        writer.refuse(fault)
        conversation.noteError(writer.output, place: command)
        conversation.answers.answer(sequence) { _, output in
            output += replies
            output += writer.output
        }
    }

    // MARK: Shedding

    private func shedOverdueInput() {
        guard let connection, conversation.untakenBytes > 0 || connection.isPaused || conversation.nextJob is DeferredCommand,
            loop.turnTime >= connection.lastRead + Self.inputAgeMax
        else { return }
        shedRead = connection.lastRead
        shedUntil = connection.isPaused ? loop.turnTime + Self.backlogTime : 0
        conversation.session.isShedding = true
    }

    /// Only input that had arrived before the failure is shed.
    func endSheddingOnNewInput() {
        guard let lastRead = connection?.lastRead, lastRead != shedRead else { return }
        if lastRead >= shedUntil { conversation.session.isShedding = false }
    }
}

extension Outcome {
    /// Whether the ring could not serve the request for the moment.
    @inline(__always)
    var isTransientFailure: Bool {
        switch self {
        case .busy, .unavailable, .unknown, .refused(.interrupted), .refused(.ringHasSplit): true
        default: false
        }
    }
}
