import TorcConnections
import TorcModel
import TorcRedis
import TorcRequests

/// Asks each shard which of its slots are empty, so that a job on a sparse database costs by its keys and not by the slots.
enum EmptySlots {
    /// - Parameter completion: gets the slots, and the outcome of a shard that did not answer.
    private static func ask(
        for conversation: RedisConversation, then completion: @escaping (SlotSet, _ failure: Outcome?) -> Void
    ) {
        var shards: [Slot] = conversation.redis.ring?.slotOfEachShard.filter(conversation.walksOver) ?? []
        var (empty, failure): (SlotSet, Outcome?) = (SlotSet(), nil)
        RequestWindow.run(size: RingWalk.windowMax) { [weak conversation] _, done in
            guard let conversation, let slot = shards.popLast() else { return false }
            conversation.ask(.query(.emptySlots), slot: slot, at: conversation.levelOfLeader) { outcome in
                if case .answer(.slots(let words)) = outcome {
                    empty.formUnion(SlotSet(words: words) ?? SlotSet())
                } else {
                    failure = failure ?? outcome
                }
                done()
            }
            return true
        } finish: {
            completion(empty, failure)
        }
    }

    /// Begins a walk over the connection's database. Reads from copies ask no leader, and so skip nothing.
    static func begin(_ walk: RingWalk, for conversation: RedisConversation, ifSparse isSparse: Bool) {
        guard isSparse, conversation.session.database == .zero, !conversation.session.readsCopies else { return walk.begin() }
        ask(for: conversation) { [weak conversation] empty, failure in
            if let failure { conversation?.fail(RedisFault(failure)) } else if conversation != nil { walk.begin(skipping: empty) }
        }
    }
}
