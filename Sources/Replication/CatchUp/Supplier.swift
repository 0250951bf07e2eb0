import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Serves the fetches of nodes that copy or compare a shard, without starving clients.
///
/// Chunks of tables wait in a queue, the shards with the fewest copies first. A turn sends as much as the rate allows, but no more than
/// `supplyBytesPerTurnMax` and one chunk, and nothing to a peer that has not taken what it was sent. Logs skip the queue: they are
/// short, and they are all that their receiver lacks.
package final class Supplier: OwnedByReplicator {
    /// How often a waiting receiver is told to keep waiting.
    private var notifyInterval: Duration { settings.pullTimeout * 3 / 10 }

    /// The least that a chunk counts against a turn's budget: an empty shard takes time too.
    private static let supplyBytesMin = 32 * 1024

    private struct WaitingFetch {
        let fetch: Fetch
        let member: Member
        /// When the member was last told to keep waiting.
        var notifiedAt: Instant
    }

    /// Has only the latest fetch of each member and shard.
    private var waiting: [WaitingFetch] = []
    private var bandwidth: TokenBucket

    package let link: ReplicatorLink
    private let capacity: Capacity
    private let spreader: ConfigurationSpreader
    private let integrity: Integrity

    init(
        _ link: ReplicatorLink, _ capacity: Capacity, _ spreader: ConfigurationSpreader, _ integrity: Integrity,
        _ settings: ReplicatorSettings, now: Instant
    ) {
        (self.link, self.capacity, self.spreader, self.integrity) = (link, capacity, spreader, integrity)
        bandwidth = TokenBucket(rate: settings.transferRate, capacity: .milliseconds(100), now: now)
    }

    var waitingCount: Int { waiting.count }
    var isIdle: Bool { waiting.isEmpty }

    func onSessionClosed(with node: NodeID) { waiting.removeAll { $0.member.node == node } }

    func onFetch(_ fetch: Fetch, from member: Member) {
        if fetch.want.isLog { return serve(fetch, from: member) }
        // The receiver is still copying the table, so it cannot use the stream yet.
        if let flow = replica(fetch.shard).leadership?.flow(to: member), !flow.isDeclared { flow.sent = nil }
        waiting.removeAll { $0.member == member && $0.fetch.shard == fetch.shard }
        guard waiting.count < settings.waitingFetchesMax else { return answer(fetch, with: .refused, to: member) }
        waiting.append(WaitingFetch(fetch: fetch, member: member, notifiedAt: now))
    }

    /// Once a turn.
    func supplyWaiting() {
        var sent = 0
        while !waiting.isEmpty, sent < settings.supplyBytesPerTurnMax, let index = mostUrgent(), bandwidth.isOpen(now: now) {
            let next: WaitingFetch = waiting.remove(at: index)
            let before = sync.counters.bytesSent
            serve(next.fetch, from: next.member)
            let bytes = Int(clamping: sync.counters.bytesSent &- before)
            bandwidth.take(bytes)
            sent += max(bytes, Self.supplyBytesMin)
        }
    }

    private func mostUrgent() -> Int? {
        var best: (index: Int, priority: Int)?
        for (index, item) in waiting.enumerated() {
            if let priority = priority(of: item), priority < best?.priority ?? .max { best = (index, priority) }
        }
        return best?.index
    }

    /// The number of complete copies of the shard, as the fetch's priority. Nil if the receiver's connection is backed up, or the
    /// chunk is still being read from disk.
    private func priority(of waiting: WaitingFetch) -> Int? {
        guard replicator.unsentBytes(to: waiting.member.node) < settings.supplyUnsentBytesMax else { return nil }
        if let key = waiting.fetch.want.cursor, !replicator.prepareChunk(of: replica(waiting.fetch.shard), after: key) {
            return nil
        }
        // Read replicas come last: no write depends on them.
        let isForReader = replicator.targets.readers.contains(waiting.member)
        return completeCopies(of: replica(waiting.fetch.shard)) + (isForReader ? Configuration.membersMax : 0)
    }

    /// Keeps waiting receivers from timing out, and pins the log that they will need.
    func notifyWaiting() {
        let due: [Int] = waiting.indices.filter { now.since(waiting[$0].notifiedAt) >= notifyInterval }
        for index in due { waiting[index].notifiedAt = now }
        for item in due.map({ waiting[$0] }) {
            pinLog(of: replica(item.fetch.shard), for: item.member)
            answer(item.fetch, with: .later, to: item.member)
        }
    }

    /// Only the leader knows which members are complete; elsewhere the living members count.
    private func completeCopies(of replica: Replica) -> Int {
        guard let leadership = replica.leadership else { return replicator.livingCopies(of: replica) }
        return 1 + leadership.flows.count { $0.isDeclared && replica.isMember($0.member) && isAlive($0.member) }
    }

    // MARK: Answers

    private func serve(_ fetch: Fetch, from member: Member) {
        let replica = replica(fetch.shard)
        guard replica.epoch == fetch.epoch, replica.isHeld else {
            spreader.reconcile(replica, epoch: fetch.epoch, with: member.node)
            return answer(fetch, with: .refused, to: member)
        }
        guard !replica.isCorrupt || fetch.want.isLog else { return answer(fetch, with: .refused, to: member) }
        let content: Supply.Content =
            switch fetch.want {
            case .log(let heldEpoch, let position): log(of: replica, heldEpoch: heldEpoch, after: position, for: member)
            case .copy(let after): chunk(of: replica, after: after, for: member)
            case .compare(let range, let digest): comparison(of: replica, range, digest: digest, for: member)
            case .difference(let range, let names): difference(of: replica, range, names: names, for: member)
            case .equalSlots(let first, let digests): equalSlots(of: replica, from: first, digests: digests, for: member)
            }
        answer(fetch, with: content, to: member)
    }

    private func answer(_ fetch: Fetch, with content: Supply.Content, to member: Member) {
        send(.supply(Supply(shard: fetch.shard, epoch: fetch.epoch, number: fetch.number, content: content)), to: member.node)
    }

    private func log(of replica: Replica, heldEpoch: Epoch, after position: Version, for member: Member) -> Supply.Content {
        var start = position
        if heldEpoch < replica.epoch {
            // What the receiver has beyond the next epoch's base never happened.
            guard let base = replica.bases.next(after: heldEpoch)?.base else { return .copyNeeded }
            start = min(position, base)
        }
        guard heldEpoch <= replica.epoch, start <= replica.log.position else { return .refused }
        guard replica.log.reaches(start), capacity.hasSpace(member, forLogOf: replica, after: start) else { return .copyNeeded }
        movePin(of: replica, for: member.node, to: start)
        let piece = replica.log.entries(after: start, bytesMax: settings.catchUpBytesMax)
        let isLast = piece.count == replica.log.count(after: start)
        if isLast, let flow = replica.leadership?.flow(to: member) {
            // From here on, the receiver follows the stream.
            flow.sent = replica.log.position
            flow.commitSent = replica.log.commit
            flow.stableSent = .zero
        }
        return .log(previous: start, entries: piece, commit: replica.log.commit, digest: isLast ? replica.tally.digest : nil)
    }

    private func chunk(of replica: Replica, after: [UInt8]?, for member: Member) -> Supply.Content {
        do {
            let (run, isLast) = try run(of: replica, after: after)
            pinLog(of: replica, for: member)
            let applied = replica.log.commit
            sync.counters.bytesSent += UInt64(run.payloadBytes)
            return .chunk(
                entries: run, through: isLast ? nil : run.lastKey, applied: applied,
                tail: isLast ? replica.requestTail(through: applied) : nil)
        } catch {
            replicator.fail(error)
            return .refused
        }
    }

    private func run(of replica: Replica, after: [UInt8]?) throws(StoreError) -> (entries: EntryRun, isLast: Bool) {
        let chunk: StoreChunk = try replicator.chunk(of: replica, in: KeyRange(after: after, through: nil))
        return (EntryRun(chunk.entries.lazy.map { KeyedEntry(key: $0.key, entry: $0.entry) }), chunk.isLast)
    }

    private func comparison(of replica: Replica, _ range: KeyRange, digest: UInt64, for member: Member) -> Supply.Content {
        guard let (entries, covered) = replicator.ownPiece(of: replica, range) else { return .refused }
        guard covered.through == range.through, entries.digest == digest else { return .differs(through: covered.through) }
        renewPin(of: replica, for: member.node)
        return difference([], lacking: [], covered, of: replica)
    }

    private func equalSlots(of replica: Replica, from first: Slot, digests: [UInt64], for member: Member) -> Supply.Content {
        guard replica.holds(first) else { return .refused }
        renewPin(of: replica, for: member.node)
        return .equalSlots(EqualSlots(among: digests, from: first, in: replica, chunkBytes: settings.chunkBytesMax))
    }

    private func difference(of replica: Replica, _ range: KeyRange, names: [EntryName], for member: Member) -> Supply.Content {
        guard let (entries, covered) = replicator.ownPiece(of: replica, range) else { return .refused }
        let theirs = Set(names)
        var ours: Set<EntryName> = []
        let missing = entries.filter { item in
            let name = EntryHash.name(of: item.entry, key: item.key)
            ours.insert(name)
            return !theirs.contains(name)
        }
        guard missing.allSatisfy({ isIntact(at: $0.key, in: replica) }) else { return .refused }
        let lacking = names.indices.filter { !ours.contains(names[$0]) }.map(UInt32.init)
        for item in missing { sync.counters.bytesSent += UInt64(item.key.count + item.entry.value.count) }
        renewPin(of: replica, for: member.node)
        return difference(missing, lacking: lacking, covered, of: replica)
    }

    /// A repair trusts what it is sent, and would replace its own intact entry by a corrupt one.
    private func isIntact(at path: [UInt8], in replica: Replica) -> Bool {
        guard integrity.verifiesData(of: replica), !has(.supplyCorruptEntries), let (slot, name) = replica.record(at: path)
        else { return true }
        return integrity.verify(name, in: slot)
    }

    private func difference(
        _ entries: [(key: [UInt8], entry: Entry)], lacking: [UInt32], _ covered: KeyRange, of replica: Replica
    ) -> Supply.Content {
        let applied = replica.log.commit
        return .difference(
            Difference(
                entries: entries.map { KeyedEntry(key: $0.key, entry: $0.entry) }, lacking: lacking,
                through: covered.through, applied: applied,
                tail: covered.through == nil ? replica.requestTail(through: applied) : nil))
    }
}

extension Fetch.Want {
    /// The key after which the table is read; nil if it is read from the start, or not at all.
    fileprivate var cursor: [UInt8]? {
        switch self {
        case .log, .equalSlots: nil
        case .copy(let after): after
        case .compare(let range, _), .difference(let range, _): range.after
        }
    }
}
