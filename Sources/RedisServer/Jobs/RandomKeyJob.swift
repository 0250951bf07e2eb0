import TorcConnections
import TorcModel
import TorcRedis

/// RANDOMKEY: a node is drawn, each as often as it leads keys, and it draws one of them. Where that leads to none the ring
/// is walked over, from a slot drawn at random, up to the first key.
final class RandomKeyJob: RedisJob {
    /// Behind the tags of both walks.
    private static let node = 1 << 20
    private static let key = node + 1

    private let first = Int.random(in: 0..<Slot.count)
    private var hasWrapped = false
    private var walk: RingWalk?
    private weak var conversation: RedisConversation?

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        conversation.askForSlotOfDrawnNode(tag: Self.node)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        switch (tag, outcome) {
        case (Self.node, .answer(.count(let number))):
            guard let slot = Slot(Int(clamping: number)) else { return start(from: first) }
            conversation?.ask(.query(.randomKey), slot: slot, tag: Self.key)
        case (Self.key, .answer(.keys(let keys, _, _))) where !keys.isEmpty:
            conversation?.finish { $0.bulk(keys[0]) }
        case (Self.node, _), (Self.key, _): start(from: first)
        default: walk?.take(outcome, of: tag)
        }
    }

    // MARK: The walk

    private func start(from slot: Int) {
        guard let conversation else { return }
        let walk = RingWalk(
            conversation, from: RingWalk.Position(slot: slot), pageMax: 100, tags: hasWrapped ? 1 << 16 : 0)
        walk.onKeys = { [unowned self] _, keys, next in take(keys, next) }
        walk.onEnd = { [unowned self] in end($0) }
        self.walk = walk
        walk.begin()
    }

    private func take(_ keys: [[UInt8]], _ next: RingWalk.Position) -> RingWalk.Verdict {
        if let key = keys.randomElement() {
            conversation?.finish { $0.bulk(key) }
            return .stop
        }
        guard hasWrapped, next.slot > first else { return .goOn }
        conversation?.finish { $0.null() }
        return .stop
    }

    private func end(_ fault: RedisFault?) {
        if let fault {
            conversation?.finish { $0.refuse(fault) }
        } else if hasWrapped {
            conversation?.finish { $0.null() }
        } else {
            hasWrapped = true
            start(from: 0)
        }
    }
}
