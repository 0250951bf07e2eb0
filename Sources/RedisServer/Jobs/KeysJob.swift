import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcUV

/// KEYS: all keys that match. The reply is written page by page, so no turn does work that grows with the database.
final class KeysJob: RedisJob {
    /// After so many keys the job waits for the next turn. A node that is alone has every page at once.
    private static let keysPerTurn: Int = 10_000

    private let pattern: [UInt8]
    /// The elements of the reply: full pieces, which are not copied again, then the piece that is being filled.
    private var pieces: Output = Output()
    private var piece: RESPWriter = RESPWriter(.two)
    private var count: Int = 0
    private var keysOfTurn: Int = 0
    private var walk: RingWalk?
    private var timer: Timer?
    private weak var conversation: RedisConversation?

    init(_ pattern: [UInt8]) { self.pattern = pattern }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        let database = conversation.session.database
        let walk = RingWalk(conversation, over: database, from: RingWalk.Position(slot: 0), pageMax: 1_000)
        walk.onKeys = { [weak self] _, names, _ in self?.take(names, of: database) ?? .stop }
        walk.onEnd = { [weak self] in self?.end($0) }
        self.walk = walk
        EmptySlots.begin(walk, for: conversation, ifSparse: true)
    }

    func cancel() { timer.take()?.close() }

    private func take(_ names: [[UInt8]], of database: Database) -> RingWalk.Verdict {
        for case let key in names.lazy.map(database.key) where Glob.matches(pattern, key) {
            key.withUnsafeBytes { piece.bulk($0) }
            count += 1
        }
        guard pieces.count + piece.output.count <= Limits.replyBytesMax else {
            end(RedisFault("ERR the keys that match are over the limit of \(Limits.replyBytesMax) bytes for a reply: use SCAN"))
            return .stop
        }
        if piece.output.count >= Limits.largeValueBytes {
            pieces.append(shared: exchange(&piece.output, with: Output()).bytes)
        }
        keysOfTurn += names.count
        return keysOfTurn < Self.keysPerTurn ? .goOn : pause()
    }

    private func pause() -> RingWalk.Verdict {
        guard let loop = conversation?.clients.loop else { return .stop }
        keysOfTurn = 0
        timer = timer ?? Timer(loop) { [weak self] in withExtendedLifetime(self) { $0?.walk?.resume() } }
        timer?.start(after: .milliseconds(1))
        return .pause
    }

    private func end(_ fault: RedisFault?) {
        cancel()
        conversation?.finish { writer in
            if let fault { return writer.refuse(fault) }
            writer.array(count)
            writer.output += pieces
            writer.output += piece.output
        }
    }
}
