import TorcProtocol
import TorcRedis

/// SCRIPT LOAD: the ring keeps the text, as it keeps a key.
final class ScriptLoadJob: RedisJob {
    private let script: Script
    private weak var conversation: RedisConversation?

    init(_ script: Script) { self.script = script }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        let name = Space.scripts.name(of: script.sha, in: Space.scriptSlot)
        conversation.askLeader(.compareAndSet(expect: .absent, value: script.text), key: name, slot: Space.scriptSlot)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        conversation?.finish { writer in
            switch outcome {
            case .written, .conflict: writer.bulk(script.sha)
            default: writer.refuse(RedisFault(outcome))
            }
        }
    }
}
