import TorcModel
import TorcRedis
import TorcWire

/// Jobs that store and fetch the texts of scripts.
extension RedisConversation {
    /// SCRIPT LOAD: the ring stores the text like a key.
    func store(_ script: Script) {
        ask(.compareAndSet(expect: .absent, value: script.text), ofScript: script.sha) { [unowned self] outcome in
            switch outcome {
            case .written, .conflict: finish { $0.bulk(script.sha) }
            default: end { failSetup(RedisFault(outcome)) }
            }
        }
    }

    /// Fills this node's cache: first from the scripts that the ring stores, then from those that EVAL has left in other nodes' caches.
    func fetchScripts(_ shas: [[UInt8]], then resume: @escaping (RedisConversation) -> Void) {
        schedule(ClosureJob { $0.fetch(Set(shas.filter { $0.count == Script.shaBytes }), resume) })
    }

    private func fetch(_ shas: Set<[UInt8]>, _ resume: @escaping (RedisConversation) -> Void) {
        let flushCount: UInt64 = redis.scriptLease.flushCount
        let addToCache: ([UInt8]) -> Void = { [redis] text in
            if redis.scriptLease.flushCount == flushCount { _ = try? redis.scripts.add(text[...]) }
        }
        let conclude: ([ReplyRow]) -> Void = { [weak self] rows in
            guard let self else { return }
            for row in rows where row[0] == redis.scriptLease.generation { addToCache(row.bytes) }
            // A script may have been loaded after the flush that voided these answers.
            if redis.scriptLease.flushCount == flushCount { end { resume(self) } } else { fetch(shas, resume) }
        }
        var (missing, error): (Int, RedisFault?) = (shas.count, nil)
        if shas.isEmpty { conclude([]) }
        for sha in shas {
            ask(.get, ofScript: sha) { [unowned self] outcome in
                switch outcome {
                case .found(let entry): addToCache(entry.value)
                case .notFound: break
                default: error = RedisFault(outcome)
                }
                missing -= 1
                guard missing == 0 else { return }
                if let error { return fail(error) }
                let unknown: [[UInt8]] = shas.filter { redis.scripts.find(sha: $0[...]) == nil }
                guard !unknown.isEmpty else { return conclude([]) }
                redis.peers.ask(CommandQuestion(RESPCommand([Array("script".utf8), Array("exists".utf8)] + unknown)), conclude)
            }
        }
    }

    private func ask(_ operation: Operation, ofScript sha: [UInt8], then handle: @escaping (Outcome) -> Void) {
        seen?.seeUnknown(in: Space.scriptSlot)
        ask(operation, key: Space.scripts.name(of: sha, in: Space.scriptSlot), slot: Space.scriptSlot, at: .quorum, then: handle)
    }
}
