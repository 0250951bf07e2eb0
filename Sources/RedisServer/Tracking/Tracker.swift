import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis

/// A connection with CLIENT TRACKING on, and the invalidations that wait for it.
///
/// Invariant: an invalidation leaves only after the replies to the commands that were taken up before it came. It may have overtaken the
/// reply to a read, and the client would then cache the old value for good.
final class Tracker {
    /// Beyond this, all that waits becomes one `Invalidation.gap`.
    private static let waitingKeysMax: Int = 1 << 17
    /// More than a connection can have under way.
    private static let ownWritesMax: Int = 4_096

    let number: TrackedKeys.Reader
    let conversation: RedisConversation
    /// The connection that REDIRECT names; nil once it has closed.
    weak var target: RedisConversation?
    var isRedirectBroken: Bool = false
    /// False until the other nodes have heard that this one tracks. The client has no cache before that.
    var isConfirmed: Bool = false
    /// Whether a key was tracked since the client was last told to drop everything.
    var mayHaveKeys: Bool = false
    /// Whether the reads of the latest command that has passed the session are tracked.
    var tracksReads: Bool = false
    /// `RecentChanges.count` before the oldest open command was sent.
    var changesSeen: UInt64 = 0
    var prefixes: [[UInt8]] = []
    /// Whether `Tracking` will call `deliver`.
    var isDue: Bool = false
    /// Each with the sequence after that of the last reply that it waits for.
    private var waiting: Deque<(invalidation: Invalidation, repliesEnd: UInt64)> = Deque()
    /// Later ones. They may have come during a job or a batch of commands, whose replies had no sequences yet.
    private var unplaced: [Invalidation] = []
    private var waitingKeys: Int = 0
    private var ownWrites: (newer: Set<KeyChange.Write>, older: Set<KeyChange.Write>) = ([], [])
    /// The log entry in the latest cross-slot outcome. It may hold other clients' changes, so `noteOwnWrite` skips it.
    private var reportedWrite: KeyChange.Write?

    init(number: TrackedKeys.Reader, _ conversation: RedisConversation) {
        (self.number, self.conversation) = (number, conversation)
    }

    var hasWaiting: Bool { !waiting.isEmpty || !unplaced.isEmpty }
    private var ignoresOwnWrites: Bool { conversation.session.commitsAlone }
    private var isInJob: Bool { conversation.job != nil || conversation.nextJob != nil }

    @inline(never)
    func noteOwnWrite(_ write: (slot: Slot, version: Version)?) {
        guard let write, ignoresOwnWrites, case let own = KeyChange.Write(slot: write.slot, version: write.version),
            own != reportedWrite
        else { return }
        remember(own)
    }

    func noteTransaction(writes: [KeyChange.Write], reported: KeyChange.Write) {
        guard ignoresOwnWrites else { return }
        reportedWrite = reported
        writes.forEach(remember)
    }

    private func remember(_ write: KeyChange.Write) {
        if ownWrites.newer.count >= Self.ownWritesMax { ownWrites = ([], ownWrites.newer) }
        ownWrites.newer.insert(write)
    }

    func add(_ invalidation: Invalidation) {
        waitingKeys += invalidation.size
        guard waitingKeys <= Self.waitingKeysMax else {
            waiting = Deque()
            (unplaced, waitingKeys) = ([], 0)
            return add(.gap)
        }
        unplaced.append(invalidation)
    }

    /// Called before further commands are sent, so that those delay nothing.
    func placeInvalidations() { if !isInJob { placeBehindOpenReplies() } }

    private func placeBehindOpenReplies() {
        for invalidation in unplaced { waiting.append((invalidation, conversation.answers.tail)) }
        unplaced.removeAll(keepingCapacity: true)
    }

    /// Sends the invalidations whose time has come.
    func deliver() {
        // A blocking command may wait for ever, and nobody caches its reply.
        let isOnlyBlocked: Bool = conversation.answers.count <= 1 && conversation.isWaiting
        if isOnlyBlocked || !isInJob { placeBehindOpenReplies() }
        var due: [Invalidation] = []
        while let first = waiting.first, isOnlyBlocked || first.repliesEnd <= conversation.answers.oldest {
            _ = waiting.popFirst()
            waitingKeys -= first.invalidation.size
            guard ignoresOwnWrites, case .keys(let changes) = first.invalidation else {
                due.append(first.invalidation)
                continue
            }
            let others: [KeyChange] = changes.filter { !isOwn($0.write) }
            if !others.isEmpty { due.append(.keys(others)) }
        }
        if !due.isEmpty { send(due) }
    }

    /// Whether NOLOOP may hide that write. An open write of the connection has no version yet.
    func mayIgnore(_ write: KeyChange.Write) -> Bool {
        ignoresOwnWrites
            && (isOwn(write) || conversation.writesEnd > conversation.answers.oldest || conversation.job is PipelineJob)
    }

    private func isOwn(_ write: KeyChange.Write) -> Bool { ownWrites.newer.contains(write) || ownWrites.older.contains(write) }

    private func send(_ invalidations: [Invalidation]) {
        guard let id = conversation.session.tracking?.redirect else {
            if conversation.session.version == .three { conversation.push(invalidations) }
            return
        }
        if let target, target.connection?.isListening == true { return target.push(invalidations) }
        isRedirectBroken = true
        conversation.pushBrokenRedirect(to: id)
    }
}

extension Invalidation {
    fileprivate var size: Int { if case .keys(let changes) = self { changes.count } else { 1 } }
}
