import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Sends the commands that a connection has waiting as one bundle, in a ring of several shards (docs/design/requests.md#bundles).
///
/// They stay in the input until it is answered, so a bundle that the ring declines costs only time.
final class BundleJob: RedisJob {
    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    /// The bundle that is under way.
    private var scan: PipelineScan?
    /// Why the input behind that bundle is to be dropped.
    private var dropReason: String?

    init(of conversation: RedisConversation) { self.conversation = conversation }

    /// - Returns: false if the next command has to be taken up by itself.
    func beginIfWorthwhile() -> Bool {
        guard conversation.answers.isEmpty, mayBundle, hasSeveralCommands,
            let unitsMax = conversation.order.offerBundle(behind: conversation.answers.sequences)
        else { return false }
        scan = PipelineScan(of: conversation, unitsMax: unitsMax)
        guard scan != nil else { return false }
        conversation.begin(self)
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

    private var mayBundle: Bool {
        conversation.session.database == .zero && conversation.session.takesPlain && conversation.redis.takesPlain
            && conversation.session.consistency == .quorum
    }

    // MARK: A bundle

    func begin(_ conversation: RedisConversation) {
        guard let bundle = scan?.bundle else { return }
        conversation.order.onBundleSent()
        let since: UInt64 = conversation.clients.loop.now
        let token: ClientToken = ClientToken(place: conversation.place, sequence: conversation.answers.append(.bundle))
        conversation.clients.submit(bundle, mayShare: conversation.order.isBundlingWell, token: token.rawValue)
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
        conversation.order.onBundleEnded(unitCount: scan.unitCount, isDeclined: isDeclined)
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
