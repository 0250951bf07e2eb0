import TorcModel
import TorcRedis
import TorcUV

/// Sends the parts of an MGET, MSET or DEL of very many keys or bytes in rounds.
///
/// Each round begins in a turn of its own, once the round before is answered. So a part's timeout covers only its own round, however
/// large the command is, and other clients are served in between. After a failure no further round is sent.
final class SplitJob: RedisJob {
    static let keysPerRound: Int = 16_384
    static let bytesPerRound: Int = 16 << 20

    private let open: OpenSplit
    private weak var conversation: RedisConversation?
    private var timer: Timer?
    private var sent: Int = 0
    private var answered: Int = 0

    init(_ open: OpenSplit) { self.open = open }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        open.job = self
        timer = Timer(conversation.clients.loop) { [weak self] in self?.sendRound() }
        timer?.start(after: .milliseconds(1))
    }

    private func sendRound() {
        guard let conversation else { return }
        let split: SplitCommand = open.reply.split
        let first: Int = sent
        var (keys, bytes): (Int, Int) = (0, 0)
        while sent < split.parts.count, keys < Self.keysPerRound, bytes < Self.bytesPerRound {
            bytes += split.size(of: split.parts[sent])
            keys += split.parts[sent].keys.count
            sent += 1
        }
        for index in first..<sent {
            conversation.send(split.parts[index], of: split, as: conversation.answers.append(.part(open, Int32(index))))
        }
    }

    /// The conversation has added the outcome to the reply already.
    func onPartAnswered() {
        answered += 1
        guard answered == sent, let conversation else { return }
        guard open.reply.isComplete || open.reply.hasFailed else { return timer?.start(after: .milliseconds(1)) ?? () }
        cancel()
        conversation.end {
            guard let fault = open.retryableFault else { return conversation.say(conversation.reply(to: open)) }
            conversation.retries.refuse(retryable: fault, command: nil)
        }
    }

    func cancel() { timer.take()?.close() }
}
