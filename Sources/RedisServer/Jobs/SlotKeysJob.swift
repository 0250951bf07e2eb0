import TorcModel
import TorcProtocol
import TorcRedis

/// CLUSTER GETKEYSINSLOT and COUNTKEYSINSLOT.
final class SlotKeysJob: RedisJob {
    private static let pageMax: Int = 10_000

    private let slot: Slot
    /// Nil to count the keys instead.
    private let countMax: Int?
    private var keys: [[UInt8]] = []

    init(_ slot: Slot, countMax: Int?) { (self.slot, self.countMax) = (slot, countMax) }

    func begin(_ conversation: RedisConversation) { list(after: nil, for: conversation) }

    private func list(after key: [UInt8]?, for conversation: RedisConversation) {
        let count: Int = min((countMax ?? 0) - keys.count, Self.pageMax)
        conversation.ask(.keys(after: key, countMax: UInt32(count)), of: slot) { [self, unowned conversation] outcome in
            guard case .answer(.keys(let page, let next, let total)) = outcome else {
                return conversation.fail(RedisFault(outcome))
            }
            guard let countMax else { return conversation.finish { $0.integer(Int64(clamping: total)) } }
            keys += page
            if next != nil, keys.count < countMax {
                list(after: next, for: conversation)
            } else {
                conversation.finish { $0.bulks(keys) }
            }
        }
    }
}
