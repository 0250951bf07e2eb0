import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// RANDOMKEY in a ring of several shards. It draws a node, weighted by the keys that it leads, and has that node draw one of them. If that
/// yields no key, it walks the ring from a random slot to the first key.
final class RandomKeyJob: RedisJob {
    private let firstSlot: Int = .random(in: 0..<Slot.count)

    func begin(_ conversation: RedisConversation) {
        conversation.askNode({ $0.requestSlotOfDrawnNode(token: $1) }) { [self, unowned conversation] outcome in
            guard case .answer(.count(let number)) = outcome, let slot = Slot(Int(clamping: number)) else {
                return walk(conversation)
            }
            conversation.ask(.query(.randomKey), slot: slot, at: .quorum) { [self, unowned conversation] outcome in
                guard case .answer(.keys(let keys, _, _)) = outcome, !keys.isEmpty else { return walk(conversation) }
                conversation.finish { $0.bulk(keys[0]) }
            }
        }
    }

    private func walk(_ conversation: RedisConversation, hasWrapped: Bool = false) {
        let walk: RingWalk = RingWalk(conversation, from: RingWalk.Position(slot: hasWrapped ? 0 : firstSlot), pageMax: 100)
        walk.onKeys = { [self, unowned conversation] _, keys, next in
            guard !keys.isEmpty || hasWrapped && next.slot > firstSlot else { return .goOn }
            conversation.finish { $0.bulk(keys.randomElement()) }
            return .stop
        }
        walk.onEnd = { [self, unowned conversation] error in
            if let error { return conversation.fail(error) }
            if hasWrapped { conversation.finish { $0.null() } } else { self.walk(conversation, hasWrapped: true) }
        }
        walk.begin()
    }
}
