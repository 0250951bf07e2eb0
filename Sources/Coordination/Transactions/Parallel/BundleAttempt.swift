import TorcBase
import TorcModel
import TorcReplication

/// One attempt to carry out some bundles as one `ParallelCommit`. It divides their commands among the shards, and joins the replies.
final class BundleAttempt {
    enum End {
        /// With an outcome for each bundle.
        case done([Outcome])
        /// Nothing was done, and another attempt may succeed.
        case lost
        /// Nothing was done, and the commands need the general route.
        case unfit
        case failed(Outcome)
    }

    private unowned let coordinator: Coordinator
    private let bundles: [CommandBundle]
    let id: TransactionID
    /// For each command, the index of its participant.
    private var routes: [UInt16] = []
    private var commit: ParallelCommit?

    init(of bundles: [CommandBundle], as id: TransactionID, at coordinator: Coordinator) {
        (self.bundles, self.id, self.coordinator) = (bundles, id, coordinator)
    }

    private var replicator: Replicator { coordinator.replicator }
    private var participants: [ParallelCommit.Participant] { commit?.participants ?? [] }

    /// The log entries that have applied the transaction, if the answer has waited for them.
    var commits: [KeyChange.Write] {
        commit?.isApplied == true ? participants.map { KeyChange.Write(slot: $0.anchor, version: $0.version) } : []
    }

    /// - Parameter locksFirst: whether a write waits for its keys before it is prepared, at the price of a round trip.
    func begin(locksFirst: Bool, onEnd: @escaping (End) -> Void) {
        var parts: [ParallelCommit.Participant] = divide()
        // The general route waits for such a shard without holding any vote.
        guard parts.allSatisfy({ replicator.canVote(replicator.replica($0.anchor)) }) else { return onEnd(.unfit) }
        let ordersEvents: Bool = coordinator.service.keyEvents.notesEvents && parts.count > 1
        for index in parts.indices where ordersEvents { parts[index].part.returnsEvents = true }
        let commit: ParallelCommit = ParallelCommit(of: parts, as: id.request, at: coordinator)
        self.commit = commit
        let onCommitted: () -> Void = { [self] in if ordersEvents { publishEvents() } }
        let conclude: (ParallelCommit.End) -> Void = { [self] end in
            switch end {
            case .done: onEnd(.done(outcomes()))
            case .lost: onEnd(.lost)
            case .unfit: onEnd(.unfit)
            case .failed(let outcome): onEnd(.failed(outcome))
            }
        }
        if !bundles.contains(where: \.isWrite) {
            commit.read(onEnd: conclude)
        } else if locksFirst {
            commit.lockAndPrepare(onCommitted: onCommitted, onEnd: conclude)
        } else {
            commit.prepare(cut: coordinator.bundles.latestCut, onCommitted: onCommitted, onEnd: conclude)
        }
    }

    /// Ends the attempt as unfit, unless a part may be prepared.
    func withdraw() { commit?.withdraw() }

    var isLocking: Bool { commit?.isLocking == true }

    func renew() { commit?.renew() }

    private func divide() -> [ParallelCommit.Participant] {
        var (parts, indices): ([ParallelCommit.Participant], [ShardID: UInt16]) = ([], [:])
        routes.reserveCapacity(bundles.reduce(0) { $0 + $1.slots.count })
        let replicator: Replicator = replicator
        for bundle in bundles {
            bundle.commands.forEach { item in
                let shard: ShardID = replicator.shard(of: item.slot)
                let index: UInt16 = indices[shard] ?? UInt16(parts.count)
                if index == parts.count {
                    indices[shard] = index
                    parts.append(ParallelCommit.Participant(replicator.replica(shard), in: id))
                }
                parts[Int(index)].part.commands.append(item)
                routes.append(index)
                return true
            }
        }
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
            var reply: ProcedureReply? = bundle.reply { publish in
                next += 1
                return replies[Int(routes[next - 1])].next(publish: publish)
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
