import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// Keeps the order of a connection's commands in a ring of several shards (docs/design/parallel-commit.md#order).
///
/// Invariant: while a request is open, no command is taken up unless both can touch only the same slot. The commands that have arrived
/// meanwhile go together as one bundle. They stay in the input until it is answered, so a bundle that the ring declines costs only time.
final class StrictOrder: RedisJob {
    private static let unitsLimit: Int = 1_024

    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    /// The one slot that the open requests can touch; nil if they may touch any.
    private(set) var openSlot: Slot?
    /// The bundle that is under way.
    private var scan: PipelineScan?
    /// Halved when a bundle is declined, until the command that needs the general route is alone.
    private var unitsMax: Int = StrictOrder.unitsLimit

    /// Why the input behind that bundle is to be dropped.
    private var dropReason: String?

    init(of conversation: RedisConversation) { self.conversation = conversation }

    /// - Returns: nil if the next command may be taken up in the usual way, with those behind it that are for the same slot.
    func takeNext() -> ConversationStep? {
        guard conversation.reader.pendingBytes > 0 else { return nil }
        let (slot, isLast): (Slot?, Bool) = nextCommand
        guard conversation.answers.isEmpty else {
            guard slot == nil || slot != openSlot else { return nil }
            conversation.nextJob = Barrier()
            return .blocked
        }
        openSlot = slot
        guard !isLast, mayBundle else { return nil }
        guard unitsMax > 1 else {
            unitsMax = 2
            return nil
        }
        scan = PipelineScan(of: conversation, unitsMax: unitsMax)
        guard scan != nil else { return nil }
        conversation.begin(self)
        return .taken
    }

    /// Its slot is nil if it may touch others. A script shows that only by running.
    private var nextCommand: (slot: Slot?, isLast: Bool) {
        if let slot = conversation.session.database.slot { return (slot, true) }
        var next: (slot: Slot?, isLast: Bool) = (nil, false)
        _ = conversation.reader.showWords(behind: 0) { arguments, resp in
            next.isLast = resp.count == conversation.reader.pendingBytes
            guard let info = CommandTable.find(arguments[0]), info.keepsToItsSlot, info.accepts(count: arguments.count) else {
                return false
            }
            next.slot = info.evidentSlot(of: arguments, in: .zero)
            return true
        }
        return next
    }

    private var mayBundle: Bool {
        conversation.session.takesPlain && conversation.redis.takesPlain && conversation.session.consistency == .quorum
    }

    // MARK: A bundle

    func begin(_ conversation: RedisConversation) {
        guard let bundle = scan?.bundle else { return }
        let since: UInt64 = conversation.clients.loop.now
        let token: ClientToken = ClientToken(place: conversation.place, sequence: conversation.answers.append(.bundle))
        conversation.clients.submit(bundle, mayShare: unitsMax == Self.unitsLimit, token: token.rawValue)
        // The first command stands for all in the slow log.
        _ = conversation.reader.showWords(behind: 0) { _, resp in
            conversation.timer.time(resp, since: since)
            return false
        }
    }

    func onOutcome(_ outcome: Outcome, servedBy server: NodeID) {
        guard let scan = scan.take() else { return }
        defer { if let reason = dropReason.take() { conversation.dropInput(reason) } }
        guard outcome != .refused(.otherSlot) else {
            unitsMax = scan.unitCount / 2
            return conversation.end {}
        }
        unitsMax = min(2 * unitsMax, Self.unitsLimit)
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
