import TorcConsole
import TorcProtocol
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// Keeps the source from relying on the import as it would on a replica (docs/design/import.md). It polls INFO on a connection of its
/// own whenever the loop runs, also while a snapshot is being received or loaded.
final class SourceGuard {
    private static let interval: Duration = .milliseconds(100)
    private static let quorumRequest: RedisRequest = RedisRequest("CONFIG GET min-replicas-to-write")

    private let line: ServerLine
    /// False if the import wants only a snapshot. The source then never counts it as online.
    private let follows: Bool
    private let warn: (String) -> Void
    private var timer: Timer?
    private var input: [UInt8] = []
    /// One for each request that has no reply yet.
    private var handlers: [(RedisReply) -> Void] = []
    /// The source's `min-replicas-to-write`; nil if CONFIG GET is denied.
    private var quorum: Int? = 1
    private var isAbortRequested: Bool = false

    /// - Throws: a passing error if the import would harm the source by connecting now.
    init(_ source: SourceServer, follows: Bool, warn: @escaping (String) -> Void) throws(CLIError) {
        (line, self.follows, self.warn) = (try source.openLine(), follows, warn)
        guard let status = SourceStatus(try line.ask(RedisRequest("INFO")).infoFields) else { return }
        if status.goodReplicaCount != nil { noteQuorum(try line.ask(Self.quorumRequest)) }
        if let harm = harm(to: status) { throw harm }
    }

    deinit { timer?.close() }

    /// - Parameter leave: hears why the import must disconnect, and the offset that it may receive first.
    func watch(on loop: Loop, leave: @escaping (CLIError, _ after: Int64) -> Void) {
        line.divert { [weak self] in self?.receive($0) }
        timer = Timer(loop) { [weak self] in self?.poll(leave) }
        timer?.start(after: .zero, every: Self.interval)
    }

    func stop() {
        timer?.close()
        line.close()
    }

    private func receive(_ bytes: UnsafeRawBufferPointer) {
        input += bytes
        while !handlers.isEmpty, let reply = RedisReply(takenFrom: &input) { handlers.removeFirst()(reply) }
    }

    private func poll(_ leave: @escaping (CLIError, Int64) -> Void) {
        if let failure = line.failure { return leave(failure, 0) }
        guard handlers.isEmpty else { return }
        ask(RedisRequest("INFO")) { [unowned self] reply in
            guard let status = SourceStatus(reply.infoFields) else { return }
            if status.goodReplicaCount != nil, quorum != nil { ask(Self.quorumRequest) { [unowned self] in noteQuorum($0) } }
            abortFailoverToImport(status)
            // A server that shuts down takes no more writes, and the ring should get its last ones.
            if let harm = harm(to: status) { leave(harm, status.isShuttingDown ? status.offset : 0) }
        }
    }

    private func ask(_ request: RedisRequest, then handler: @escaping (RedisReply) -> Void) {
        line.post(request.bytes)
        handlers.append(handler)
    }

    private func noteQuorum(_ reply: RedisReply) {
        if !reply.isPassingError { quorum = reply.items.last?.number.map { Int($0) } }
    }

    private func harm(to status: SourceStatus) -> CLIError? {
        if status.isShuttingDown { return .unreachable("\(line.address) is shutting down") }
        guard follows, status.master == nil, let good = status.goodReplicaCount else { return nil }
        let imports: Int = status.replicas.count { $0.isImport && $0.isOnline }
        let (real, needed): (Int, Int) = (good - imports, quorum ?? 1)
        guard real < needed, real + max(imports, 1) >= needed else { return nil }
        return .unreachable(
            "\(line.address) would meet min-replicas-to-write only by counting the import: bring a replica back, or change that setting"
        )
    }

    /// Without the import the source would have refused such a FAILOVER. Now it would block all writes for ever.
    private func abortFailoverToImport(_ status: SourceStatus) {
        let isStuck: Bool = status.isFailingOver && (status.master.map { $0.port == 0 } ?? status.replicas.allSatisfy(\.isImport))
        guard isStuck else { return isAbortRequested = false }
        guard !isAbortRequested else { return }
        isAbortRequested = true
        ask(RedisRequest("FAILOVER ABORT")) { [unowned self] reply in
            isAbortRequested = reply.errorText != nil
            let outcome: String = reply.errorText.map { "run FAILOVER ABORT there now (\($0))" } ?? "it has been aborted"
            warn("a FAILOVER on \(line.address) found no replica but the import, and blocked all writes: \(outcome)")
        }
    }
}
