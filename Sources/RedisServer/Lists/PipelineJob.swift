import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Sends the commands that a connection has waiting as one request: a list for one leader, or a bundle for several
/// (docs/design/requests.md#lists).
///
/// Invariant: they stay in the input until the request is answered, and nothing passes them. Those that it has not run are taken up again.
final class PipelineJob: RedisJob {
    private enum Sent {
        case list(Slot, places: [Int], ends: [Int])
        case bundle(BundleScan)
    }

    /// A shorter list does not justify holding up the commands behind it.
    private static let countMin: Int = 8
    private static let bytesMax: Int = 256 << 10

    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    private var sent: Sent?
    /// The sequence of a command that a list has left to run by itself.
    private var declinedSequence: UInt64?
    /// Where the commands end that were last found not to be worth a list, by the input that is left then.
    private var rejectedEnd: (inputCount: UInt64, pendingBytes: Int) = (0, 0)
    /// Why the input behind the request is to be dropped.
    private var dropReason: String?

    init(of conversation: RedisConversation) { self.conversation = conversation }

    /// Of the commands that are under way.
    var sentBytes: Int {
        switch sent {
        case .list(_, _, let ends): ends.last ?? 0
        case .bundle(let scan): scan.size
        case nil: 0
        }
    }

    /// It is made the job only together with a request.
    func begin(_ conversation: RedisConversation) {}

    // MARK: Sending

    /// For commands that would otherwise wait for each other.
    /// - Returns: false if the next command has to be taken up by itself.
    func begin() -> Bool { beginBundle() || conversation.isResuming && beginList() }

    func beginList() -> Bool {
        guard conversation.takesInPlace, declinedSequence != conversation.answers.tail,
            conversation.isResuming || conversation.inputCount != rejectedEnd.inputCount
                || conversation.reader.pendingBytes <= rejectedEnd.pendingBytes
        else { return false }
        var (scan, ends): (ListScan, [Int]) = (ListScan(.pipeline, of: conversation), [])
        func add(_ arguments: CommandBundle.Arguments, _ resp: UnsafeRawBufferPointer) -> Bool {
            guard let info = CommandTable.find(arguments[0]), scan.add(arguments, resp, info) else { return false }
            if ends.isEmpty { ends.reserveCapacity(16) }
            ends.append(scan.size)
            return ends.count < PipelineReply.commandsMax && scan.size < Self.bytesMax
        }
        while conversation.reader.showWords(behind: scan.size, add) {}
        guard isWorthwhile(scan), let request = scan.request else {
            rejectedEnd = (conversation.inputCount, conversation.reader.pendingBytes - scan.size)
            return false
        }
        withUnsafePointer(to: request) { pointer in
            let requests: UnsafeBufferPointer<RequestView> = UnsafeBufferPointer(start: pointer, count: 1)
            guard scan.mayHandOver(behind: []), conversation.admit(requests) > 0 else { return conversation.schedule(Barrier()) }
            begin(.list(request.slot, places: scan.places, ends: ends), runsScript: !scan.scripts.isEmpty) { token in
                submit(requests, of: scan, token: token)
            }
        }
        return true
    }

    /// Commands that need not wait for each other share log entries anyway. A list saves them only requests, and those on strings are cheap.
    private func isWorthwhile(_ scan: ListScan) -> Bool {
        let (isLong, isAll): (Bool, Bool) = (scan.places.count >= Self.countMin, scan.size == conversation.reader.pendingBytes)
        let wouldWait: Bool = conversation.isResuming || conversation.isStrict && !scan.scripts.isEmpty
        let sharesNothingElse: Bool = conversation.session.commitsAlone && scan.request?.isWrite == true
        return scan.places.count > 1 && (wouldWait || sharesNothingElse || (scan.isOnStrings ? isLong && isAll : isLong || isAll))
    }

    private func submit(_ requests: UnsafeBufferPointer<RequestView>, of scan: ListScan, token: ClientToken) {
        var outcome: Outcome?
        let count: Int =
            !scan.mayBeBorrowed
            ? 0
            : conversation.clients.submitInPlace(requests, token: token.rawValue) { _, reception in
                if case .answered(let answer) = reception { outcome = Outcome(answer) }
                return true
            }
        if let outcome { conversation.complete(token.sequence, with: outcome, servedBy: conversation.clients.node) }
        guard count == 0, case .procedure(var procedure) = requests[0].operation else { return }
        (procedure.scripts, procedure.rights) = (scan.scripts, conversation.session.rights?.bytesWithUser)
        conversation.clients.submit(
            .procedure(procedure), key: [], slot: requests[0].slot, consistency: requests[0].consistency, token: token.rawValue)
    }

    private func beginBundle() -> Bool {
        guard conversation.answers.isEmpty, !conversation.session.isInOneLog, conversation.takesInPlace,
            conversation.session.consistency == .quorum, declinedSequence != conversation.answers.tail, hasSeveralCommands,
            let unitsMax = conversation.order.offerBundle(behind: conversation.answers.sequences),
            let scan = BundleScan(of: conversation, unitsMax: unitsMax)
        else { return false }
        conversation.order.onBundleSent()
        if let tracker = conversation.tracker { conversation.redis.tracking.willSend(reading: scan.keysToTrack, for: tracker) }
        let mayShare: Bool = conversation.order.isBundlingWell && !conversation.session.commitsAlone
        begin(.bundle(scan), runsScript: !scan.bundle.commands.scripts.isEmpty) { token in
            conversation.clients.submit(scan.bundle, mayShare: mayShare, token: token.rawValue)
        }
        return true
    }

    private var hasSeveralCommands: Bool {
        var isLast: Bool = conversation.reader.pendingBytes == 0
        _ = conversation.reader.showWords(behind: 0) { _, resp in
            isLast = resp.count == conversation.reader.pendingBytes
            return false
        }
        return !isLast
    }

    private func begin(_ request: Sent, runsScript: Bool, submit: (ClientToken) -> Void) {
        let since: UInt64? = conversation.timer.start()
        (sent, conversation.job) = (request, self)
        let sequence: UInt64 = conversation.answers.append(.pipeline(runsScript: runsScript))
        // The first command stands for all in the slow log.
        _ = conversation.reader.showWords(behind: 0) { _, resp in
            if let since { conversation.timer.time(resp, since: since) }
            return false
        }
        submit(ClientToken(place: conversation.place, sequence: sequence))
    }

    // MARK: Answers

    /// The error must follow the replies, or the client would take it for the first of them.
    func dropInputAfterwards(_ reason: String) { dropReason = reason }

    func onOutcome(_ outcome: Outcome, servedBy server: NodeID) {
        guard let sent = sent.take() else { return }
        var writer: RESPWriter = RESPWriter(conversation.session.version)
        switch sent {
        case .list(let slot, let places, let ends):
            let count: Int = writeReplies(to: places, outcome, &writer)
            guard count > 0 else {
                declinedSequence = conversation.answers.tail
                break
            }
            consume(places[..<count], size: ends[count - 1], outcome, in: slot, servedBy: server)
        case .bundle(let scan):
            let isDeclined: Bool = outcome == .refused(.otherSlot)
            conversation.order.onBundleEnded(unitCount: scan.unitCount, isDeclined: isDeclined)
            guard !isDeclined else { break }
            writeReplies(to: scan, outcome, &writer)
            consume(scan.places[...], size: scan.size, outcome, in: scan.bundle.slots[scan.bundle.anchor], servedBy: server)
        }
        conversation.end { if writer.output.count > 0 { conversation.say(writer.output) } }
        if let reason = dropReason.take() { conversation.dropInput(reason) }
    }

    private func consume(_ places: ArraySlice<Int>, size: Int, _ outcome: Outcome, in slot: Slot, servedBy server: NodeID) {
        conversation.reader.skip(bytes: size)
        for place in places { conversation.redis.counters.take(place, isRejected: false) }
        if let last = places.last { conversation.session.note(last) }
        conversation.hasSentWork = true
        conversation.note(outcome, slot)
        conversation.noteRead(outcome, in: slot, servedBy: server)
    }

    /// - Returns: how many commands are answered.
    private func writeReplies(to places: [Int], _ outcome: Outcome, _ writer: inout RESPWriter) -> Int {
        guard let reply = PipelineReply(outcome, publish: conversation.redis.publishUnheard), reply.count <= places.count else {
            for _ in places { refuse(RedisFault(ofProcedure: outcome).withoutRetry, &writer) }
            return places.count
        }
        if reply.resp.first == UInt8(ascii: "-") { conversation.redis.counters.fail(reply.resp, place: places[0]) }
        writer.output.append(slice: reply.resp)
        return reply.count
    }

    private func writeReplies(to scan: BundleScan, _ outcome: Outcome, _ writer: inout RESPWriter) {
        var reply: ProcedureReply? = outcome.procedureReply
        let failure: RedisFault? = reply == nil ? RedisFault(ofProcedure: outcome).withoutRetry : nil
        writer.output.bytes.reserveCapacity(reply?.bytes.count ?? 0)
        scan.writeReplies(to: &writer, failure: failure) { writer in
            guard let bytes = reply?.next(publish: conversation.redis.publishUnheard) else {
                return refuse(failure ?? .unexpected, &writer)
            }
            if bytes.first == UInt8(ascii: "-") { conversation.redis.counters.fail(bytes) }
            writer.output.append(slice: bytes)
        }
    }

    private func refuse(_ fault: RedisFault, _ writer: inout RESPWriter) {
        conversation.redis.counters.fail(Array("-".utf8) + fault.bytes)
        writer.refuse(fault)
    }
}
