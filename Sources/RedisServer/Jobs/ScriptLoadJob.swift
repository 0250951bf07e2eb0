import TorcModel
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
        guard let conversation else { return }
        switch outcome {
        case .written, .conflict: conversation.finish { $0.bulk(script.sha) }
        default: conversation.end { conversation.failSetup(RedisFault(outcome)) }
        }
    }
}
