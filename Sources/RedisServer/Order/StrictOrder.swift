import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// Keeps the order of a connection's commands in a ring of several shards (docs/design/parallel-commit.md#order).
///
/// `OrderGate` says when a command may be taken up. The commands that have arrived meanwhile go together as one bundle. They stay in the
/// input until it is answered, so a bundle that the ring declines costs only time.
final class StrictOrder: RedisJob {
    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    private var gate: OrderGate = OrderGate()
    /// The bundle that is under way.
    private var scan: PipelineScan?
    /// Why the input behind that bundle is to be dropped.
    private var dropReason: String?

    init(of conversation: RedisConversation) { self.conversation = conversation }

    /// The one slot that the open requests can touch; nil if they may touch any.
    var openSlot: Slot? { gate.openSlot }

    /// - Returns: nil if the next command may be taken up in the usual way, with those behind it that are for the same slot.
    func takeNext() -> ConversationStep? {
        guard conversation.reader.pendingBytes > 0 else { return nil }
        let (next, isIdle): (NextCommand, Bool) = (nextCommand, conversation.answers.isEmpty)
        let mayBundle: Bool = isIdle && !next.isLast && mayBundle
        switch gate.admit(to: next.slot, isScript: next.isScript, hasOpenRequests: !isIdle, mayBundle: mayBundle) {
        case .send: return nil
        case .wait:
            conversation.nextJob = Barrier()
            return .blocked
        case .bundle(let unitsMax):
            scan = PipelineScan(of: conversation, unitsMax: unitsMax)
            guard scan != nil else { return nil }
            conversation.begin(self)
            return .taken
        }
    }

    /// Its slot is nil if it names keys of several, or may use keys that it does not name.
    private typealias NextCommand = (slot: Slot?, isScript: Bool, isLast: Bool)

    private var nextCommand: NextCommand {
        let home: Slot? = conversation.session.database.slot
        var next: NextCommand = (home, false, false)
        _ = conversation.reader.showWords(behind: 0) { arguments, resp in
            next.isLast = resp.count == conversation.reader.pendingBytes
            guard let info = CommandTable.find(arguments[0]), info.accepts(count: arguments.count) else { return false }
            if case .script = info.kind { next.isScript = true }
            if home == nil, info.keepsToItsSlot { next.slot = info.evidentSlot(of: arguments, in: .zero) }
            return true
        }
        return next
    }

    private var mayBundle: Bool {
        conversation.session.database == .zero && conversation.session.takesPlain && conversation.redis.takesPlain
            && conversation.session.consistency == .quorum
    }

    // MARK: A bundle

    func begin(_ conversation: RedisConversation) {
        guard let bundle = scan?.bundle else { return }
        gate.onBundleSent()
        let since: UInt64 = conversation.clients.loop.now
        let token: ClientToken = ClientToken(place: conversation.place, sequence: conversation.answers.append(.bundle))
        conversation.clients.submit(bundle, mayShare: gate.isBundlingWell, token: token.rawValue)
        // The first command stands for all in the slow log.
        _ = conversation.reader.showWords(behind: 0) { _, resp in
            conversation.timer.time(resp, since: since)
            return false
        }
    }

    func onOutcome(_ outcome: Outcome, servedBy server: NodeID) {
        guard let scan = scan.take() else { return }
        defer { if let reason = dropReason.take() { conversation.dropInput(reason) } }
        let isDeclined: Bool = outcome == .refused(.otherSlot)
        gate.onBundleEnded(unitCount: scan.unitCount, isDeclined: isDeclined)
        guard !isDeclined else { return conversation.end {} }
        consume(scan)
        let slot: Slot = scan.bundle.slots[scan.bundle.anchor]
        conversation.note(outcome, slot)
        conversation.noteRead(outcome, in: slot, servedBy: server)
        let replies: Output = replies(to: scan, outcome)
        conversation.end { conversation.say(replies) }
    }

    /// The error must follow the bundle's replies, or the client would take it for the first of them.
    func dropInputAfterBundle(_ reason: String) { dropReason = reason }

    private func consume(_ scan: PipelineScan) {
        conversation.reader.skip(bytes: scan.size)
        for place in scan.places { conversation.redis.counters.take(place, isRejected: false) }
        if let last = scan.places.last { conversation.session.note(last) }
        conversation.hasSentWork = true
    }

    private func replies(to scan: PipelineScan, _ outcome: Outcome) -> Output {
        let redis: RedisNode = conversation.redis
        var (reply, writer): (ProcedureReply?, RESPWriter) = (outcome.procedureReply, RESPWriter(conversation.session.version))
        let failure: RedisFault? = reply == nil ? RedisFault(ofProcedure: outcome).withoutRetry : nil
        writer.output.bytes.reserveCapacity(reply?.bytes.count ?? 0)
        scan.writeReplies(to: &writer, failure: failure) { writer in
            guard let bytes = reply?.next(publish: redis.publishUnheard) else {
                redis.counters.fail(Array("-".utf8) + (failure ?? .unexpected).bytes)
                return writer.refuse(failure ?? .unexpected)
            }
            if bytes.first == UInt8(ascii: "-") { redis.counters.fail(bytes) }
            writer.output.append(slice: bytes)
        }
        return writer.output
    }
}
