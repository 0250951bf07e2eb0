import TorcModel
import TorcRedis

/// MOVE, COPY to another database, and SWAPDB. A job, since nothing of its connection may overtake it in any of its slots.
final class RelocationJob: RedisJob {
    private let relocation: Relocation
    private weak var conversation: RedisConversation?

    init(_ relocation: Relocation) { self.relocation = relocation }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        let slots = relocation.slots
        for slot in slots { conversation.seen?.seeUnknown(in: slot) }
        conversation.askLeader(.relocation(.whole(relocation)), key: [], slot: slots[0])
    }

    func take(_ outcome: Outcome, of tag: Int) {
        // For WAIT: the decision, from which the rest follows.
        if case .written(let version, _, _) = outcome { conversation?.lastWrite = (relocation.slots[0], version) }
        conversation?.finish { writer in
            switch (outcome, relocation) {
            case (.written, .swap): writer.ok()
            case (.written, _): writer.integer(1)
            case (.conflict, _): writer.integer(0)
            default: writer.refuse(RedisFault(outcome))
            }
        }
    }
}
