import TorcBase
import TorcConnections
import TorcConsole
import TorcProtocol
import TorcRedis
import TorcSnapshot
import TorcUV

/// SYNC: sends a `RingSnapshot` as an RDB file between two random marks, as a diskless Redis does.
///
/// Invariant: the last mark is sent only after the whole file. Otherwise the connection is closed, so no client keeps a part for the whole.
final class SnapshotJob: RedisJob {
    private static let unreadBytesMax: Int = 4 << 20

    private let mark: String = String((0..<40).compactMap { _ in "0123456789abcdef".randomElement() })
    private let snapshot: RingSnapshot
    private weak var conversation: RedisConversation?
    private var timer: Timer?

    init(for conversation: RedisConversation) throws(RedisFault) {
        guard conversation.snapshotRequest.canBeServed else { throw SnapshotRequest.refusal }
        if let denial = conversation.session.rights?.denial(of: Demand.ofSnapshot) { throw RedisFault(denial.text) }
        snapshot = try RingSnapshot(at: conversation.redis, wantsKeys: conversation.snapshotRequest.wantsKeys)
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        send(Array("$EOF:\(mark)\r\n".utf8))
        snapshot.begin { [self] result in
            switch result {
            case .success(let file): beginSending(file)
            case .failure(let error): fail(error)
            }
        }
    }

    func hurry() {
        if let connection = conversation?.connection, connection.isBroken { connection.close() }
    }

    func cancel() {
        snapshot.cancel()
        timer.take()?.close()
        conversation = nil
    }

    private func beginSending(_ file: RDBSpool) {
        guard let loop = conversation?.clients.loop else { return }
        timer = Timer(loop) { [weak self] in self?.sendPart(of: file) }
        sendPart(of: file)
    }

    private func sendPart(of file: RDBSpool) {
        guard let conversation, let connection = conversation.connection else { return }
        guard connection.waitingBytes < Self.unreadBytesMax else { return timer?.start(after: .milliseconds(1)) ?? () }
        Work(conversation.clients.loop).run({ Result { () throws(CLIError) in try file.takePart() } }) { [self] result in
            switch result {
            case .success([]): finish()
            case .success(let part):
                send(part)
                sendPart(of: file)
            case .failure(let error): fail(error)
            }
        }
    }

    private func send(_ bytes: [UInt8]) {
        conversation?.say { $0.output.append(slice: bytes[...]) }
        conversation?.connection?.onAnswer()
    }

    private func finish() {
        guard let conversation else { return }
        send(Array(mark.utf8))
        cancel()
        conversation.end {}
    }

    private func fail(_ error: CLIError) {
        guard let conversation else { return }
        cancel()
        conversation.clients.onWarning?("a snapshot for \(conversation.address) was broken off: \(error.message)")
        conversation.connection?.close()
    }
}
