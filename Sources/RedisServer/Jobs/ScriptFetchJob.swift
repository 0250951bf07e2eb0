import TorcModel
import TorcRedis
import TorcWire

/// Brings scripts to this node: those that the ring keeps, then those that EVAL has left in the caches of other nodes.
final class ScriptFetchJob: RedisJob {
    private let shas: Set<[UInt8]>
    private let goOn: (RedisConversation) -> Void
    private var missing = 0
    private var fault: RedisFault?
    /// `ScriptLease.flushCount` when the questions were asked.
    private var flushCount: UInt64 = 0
    private weak var conversation: RedisConversation?

    init(_ shas: [[UInt8]], before goOn: @escaping (RedisConversation) -> Void) {
        self.shas = Set(shas.filter { $0.count == Script.shaBytes })
        self.goOn = goOn
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        (missing, flushCount) = (shas.count, conversation.redis.scriptLease.flushCount)
        if missing == 0 { end() }
        for sha in shas {
            conversation.askLeader(.get, key: Space.scripts.name(of: sha, in: Space.scriptSlot), slot: Space.scriptSlot)
        }
    }

    func take(_ outcome: Outcome, of tag: Int) {
        switch outcome {
        case .found(let entry): add(entry.value)
        case .notFound: break
        default: fault = RedisFault(outcome)
        }
        missing -= 1
        if missing == 0 { askPeers() }
    }

    private func askPeers() {
        guard let redis = conversation?.redis else { return }
        let unknown: [[UInt8]] = shas.filter { redis.scripts.find(sha: $0[...]) == nil }
        guard fault == nil, !unknown.isEmpty else { return end() }
        redis.peers.ask(CommandQuestion(RESPCommand([Array("script".utf8), Array("exists".utf8)] + unknown))) { [self] rows in
            for row in rows where row[0] == redis.scriptLease.generation { add(row.bytes) }
            end()
        }
    }

    private func add(_ text: [UInt8]) {
        guard let redis = conversation?.redis, redis.scriptLease.flushCount == flushCount else { return }
        _ = try? redis.scripts.add(text[...])
    }

    private func end() {
        guard let conversation else { return }
        // A script may have been loaded after the flush that voided these answers.
        if fault == nil, conversation.redis.scriptLease.flushCount != flushCount { return begin(conversation) }
        if let fault { conversation.finish { $0.refuse(fault) } } else { conversation.end { goOn(conversation) } }
    }
}
