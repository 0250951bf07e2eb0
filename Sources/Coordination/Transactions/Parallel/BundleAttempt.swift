import TorcBase
import TorcModel
import TorcReplication
import TorcRequests

/// One attempt to carry out some bundles as one `ParallelCommit`. It divides their commands among the shards, and joins the replies.
final class BundleAttempt {
    enum End {
        /// With an outcome for each bundle.
        case done([Outcome])
        /// Nothing was done, and another attempt may succeed.
        case lost
        /// Nothing was done, and the commands need the general route.
        case unfit
        /// Nothing was done, because a command needs the time that it gets only in an attempt that locks first.
        case overran
        case failed(Outcome)
    }

    private unowned let coordinator: Coordinator
    private let bundles: [CommandBundle]
    private let consistency: Consistency
    let id: TransactionID
    /// For each command, the index of its participant.
    private var routes: [UInt16] = []
    private var commit: ParallelCommit?

    init(of bundles: [CommandBundle], as id: TransactionID, _ consistency: Consistency, at coordinator: Coordinator) {
        (self.bundles, self.id, self.consistency, self.coordinator) = (bundles, id, consistency, coordinator)
    }

    private var replicator: Replicator { coordinator.replicator }
    private var participants: [ParallelCommit.Participant] { commit?.participants ?? [] }

    /// True if the answer has waited until the effects were applied.
    var isApplied: Bool { commit?.isApplied == true }

    /// The log entries that have applied the effects of an attempt with one bundle, for each of its slots.
    var writes: [KeyChange.Write] {
        let participants: [ParallelCommit.Participant] = participants
        var seen: Set<Slot> = []
        return zip(bundles[0].slots, routes).filter { seen.insert($0.0).inserted }.map {
            KeyChange.Write(slot: $0, version: participants[Int($1)].version)
        }
    }

    /// - Parameter isContended: whether a write to several shards waits for its keys before it is prepared. A retry always does.
    func begin(isContended: Bool, isRetry: Bool, mayRunLong: Bool, onEnd: @escaping (End) -> Void) {
        var parts: [ParallelCommit.Participant] = divide()
        // The general route waits for such a shard without holding any vote.
        guard parts.allSatisfy({ replicator.canVote(replicator.replica($0.anchor)) }) else { return onEnd(.unfit) }
        let ordersEvents: Bool = coordinator.service.keyEvents.notesEvents && parts.count > 1
        for index in parts.indices {
            (parts[index].part.returnsEvents, parts[index].part.mayRunLong) = (ordersEvents, mayRunLong)
        }
        let commit: ParallelCommit = ParallelCommit(of: parts, as: id.request, consistency, at: coordinator)
        self.commit = commit
        let onCommitted: () -> Void = { [self] in if ordersEvents { publishEvents() } }
        let isWrite: Bool = bundles.contains(where: \.isWrite)
        let runsFirst: Bool = !isWrite || isRetry || isContended && parts.count > 1
        let conclude: (ParallelCommit.End) -> Void = { [self] end in
            switch end {
            case .done: onEnd(.done(outcomes()))
            case .lost: onEnd(.lost)
            case .unfit(.refused(.procedureTooSlow)) where mayRunLong:
                onEnd(runsFirst ? .failed(.refused(.procedureTooSlow)) : .overran)
            case .unfit(.refused(.killed)): onEnd(.failed(.refused(.killed)))
            case .unfit: onEnd(.unfit)
            case .failed(let outcome), .repeated(let outcome): onEnd(.failed(outcome))
            }
        }
        if !isWrite {
            commit.read(onEnd: conclude)
        } else if runsFirst {
            commit.lock(onEnd: conclude) { commit.prepare(onCommitted: onCommitted, onEnd: conclude) }
        } else {
            commit.prepare(onCommitted: onCommitted, onEnd: conclude)
        }
    }

    /// Ends the attempt as unfit, unless all its votes have been sent.
    func withdraw() { commit?.withdraw() }

    var isLocking: Bool { commit?.isLocking == true }

    var isLong: Bool { commit?.isLong == true }

    func renew(hasLongPart: Bool) { commit?.renew(hasLongPart: hasLongPart) }

    /// Each shard gets one part. A large bundle is first cut into ranges of slots, so that each part fits a log entry.
    private func divide() -> [ParallelCommit.Participant] {
        let (count, size): (Int, Int) = bundles.reduce((0, 0)) { ($0.0 + $1.slots.count, $0.1 + $1.commands.size) }
        let fullParts: Int = max(
            (count - 1) / coordinator.service.settings.voteChangesMax, (size - 1) / ParallelCommit.partBytesMax)
        let ranges: Int = bundles.contains(where: \.needsWholeShards) ? 1 : fullParts + 1
        var (parts, indices): ([ParallelCommit.Participant], [Int: Int]) = ([], [:])
        let replicator: Replicator = replicator
        func part(for slot: Slot) -> Int {
            let shard: ShardID = replicator.shard(of: slot)
            let key: Int = slot.index * ranges / Slot.count * Slot.count + shard.index
            if let index = indices[key] { return index }
            indices[key] = parts.count
            parts.append(ParallelCommit.Participant(replicator.replica(shard), at: ranges == 1 ? shard.firstSlot : slot, in: id))
            return parts.count - 1
        }
        routes.reserveCapacity(count)
        for bundle in bundles {
            bundle.commands.forEach { item in
                let index: Int = part(for: item.slot)
                parts[index].part.commands.append(item)
                parts[index].noteWork(count: 1, bytes: 0)
                routes.append(UInt16(index))
                return true
            }
            for watch in bundle.watches {
                let index: Int = part(for: watch.slot)
                parts[index].part.watches.append(watch)
            }
        }
        for index in parts.indices { parts[index].noteWork(count: 0, bytes: parts[index].part.commands.size) }
        return parts
    }

    /// In the order of the commands, which the leaders could keep only within their shards.
    private func publishEvents() {
        var replies: [ProcedureReply] = participants.map(\.replies)
        for route in routes { for event in replies[Int(route)].nextEvents() { coordinator.service.keyEvents.publish(event) } }
    }

    private func outcomes() -> [Outcome] {
        let participants: [ParallelCommit.Participant] = participants
        var (next, summary, replies): (Int, ReadSummary?, [ProcedureReply]) = (0, lookups, participants.map(\.replies))
        return bundles.map { bundle in
            let (anchor, end): (ParallelCommit.Participant, Int) = (
                participants[Int(routes[next + bundle.anchor])], next + bundle.slots.count
            )
            var reply: ProcedureReply? = bundle.reply { reply in
                next += 1
                return replies[Int(routes[next - 1])].next(reportingTo: &reply)
            }
            next = end
            if let counts = summary.take() {
                let version: Version = anchor.replies.summary?.version ?? anchor.version
                reply?.append(ReadSummary(version: version, lookups: counts.lookups, misses: counts.misses))
            }
            guard let reply else { return .unknown("the commands were carried out, but their replies are not kept") }
            guard bundle.isWrite else { return .answer(.reply(reply.bytes)) }
            return .written(version: anchor.version, timestamp: replicator.wallTime, result: .reply(reply.bytes))
        }
    }

    /// The key lookups of all bundles. The node only adds them up, so the first bundle reports them all.
    private var lookups: ReadSummary? {
        let all: [ReadSummary] = participants.compactMap(\.replies.summary)
        guard !all.isEmpty else { return nil }
        return ReadSummary(version: .zero, lookups: all.reduce(0) { $0 &+ $1.lookups }, misses: all.reduce(0) { $0 &+ $1.misses })
    }
}
