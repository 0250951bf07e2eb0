import TorcModel
import TorcRedis
import TorcRequests
import TorcWire

/// SCRIPT LOAD: the ring stores the text like a key.
final class ScriptLoadJob: RedisJob {
    private let script: Script

    init(_ script: Script) { self.script = script }

    func begin(_ conversation: RedisConversation) {
        conversation.ask(.compareAndSet(expect: .absent, value: script.text), ofScript: script.sha) {
            [script, unowned conversation] outcome in
            switch outcome {
            case .written, .conflict: conversation.finish { $0.bulk(script.sha) }
            default: conversation.end { conversation.failSetup(RedisFault(outcome)) }
            }
        }
    }
}

/// Fills this node's cache: first from the scripts that the ring stores, then from those that EVAL has left in other nodes' caches.
final class ScriptFetchJob: RedisJob {
    private let shas: Set<[UInt8]>
    private let resume: (RedisConversation) -> Void

    init(_ shas: [[UInt8]], then resume: @escaping (RedisConversation) -> Void) {
        (self.shas, self.resume) = (Set(shas.filter { $0.count == Script.shaBytes }), resume)
    }

    func begin(_ conversation: RedisConversation) {
        let redis: RedisNode = conversation.redis
        let flushCount: UInt64 = redis.scriptLease.flushCount
        let addToCache: ([UInt8]) -> Void = { text in
            if redis.scriptLease.flushCount == flushCount { _ = try? redis.scripts.add(text[...]) }
        }
        let conclude: ([ReplyRow]) -> Void = { [self, weak conversation] rows in
            guard let conversation else { return }
            for row in rows where row[0] == redis.scriptLease.generation { addToCache(row.bytes) }
            // A script may have been loaded after the flush that voided these answers.
            if redis.scriptLease.flushCount == flushCount {
                conversation.end { resume(conversation) }
            } else {
                begin(conversation)
            }
        }
        var (missing, error): (Int, RedisFault?) = (shas.count, nil)
        if shas.isEmpty { conclude([]) }
        for sha in shas {
            conversation.ask(.get, ofScript: sha) { [shas, unowned conversation] outcome in
                switch outcome {
                case .found(let entry): addToCache(entry.value)
                case .notFound: break
                default: error = RedisFault(outcome)
                }
                missing -= 1
                guard missing == 0 else { return }
                if let error { return conversation.fail(error) }
                let unknown: [[UInt8]] = shas.filter { redis.scripts.find(sha: $0[...]) == nil }
                guard !unknown.isEmpty else { return conclude([]) }
                redis.peers.ask(CommandQuestion(RESPCommand([Array("script".utf8), Array("exists".utf8)] + unknown)), conclude)
            }
        }
    }
}

extension RedisConversation {
    fileprivate func ask(_ operation: Operation, ofScript sha: [UInt8], then handle: @escaping (Outcome) -> Void) {
        seen?.seeUnknown(in: Space.scriptSlot)
        ask(operation, key: Space.scripts.name(of: sha, in: Space.scriptSlot), slot: Space.scriptSlot, at: .quorum, then: handle)
    }
}
