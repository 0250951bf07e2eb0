import TorcBase
import TorcConnections
import TorcRedis
import TorcRequests

/// Times one connection's commands for SLOWLOG, LATENCY and INFO. Plain GETs and SETs are sampled instead (`RequestSampler`).
///
/// A command's time runs until its reply and all earlier replies are ready, so it includes the wait for other nodes.
///
/// Invariant: while `items` is not empty, `Diagnosis.timed` lists the conversation exactly once.
final class CommandTimer {
    private enum Subject {
        /// With its index in `CommandTable.pages`.
        case command(RESPCommand, index: Int)
        /// Commands that were handed over together, in RESP.
        case commands([UInt8])
    }

    private struct Item {
        let subject: Subject
        /// In nanoseconds.
        let since: UInt64
        /// The sequence behind its last request.
        var end: UInt64
        /// True until its job, and any job that follows from it, has ended.
        var hasJob: Bool
    }

    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    private unowned(unsafe) let clients: Clients
    private let redis: RedisNode
    /// The unanswered commands, oldest first.
    private var items: Deque<Item> = Deque()
    private var isListed: Bool = false

    init(of conversation: RedisConversation) {
        (self.conversation, clients, redis) = (conversation, conversation.clients, conversation.redis)
    }

    private var diagnosis: Diagnosis { redis.diagnosis }
    private var hasJob: Bool { conversation.job != nil || conversation.nextJob != nil }

    func close() { items = Deque() }

    /// - Returns: true if the conversation must stay in `Diagnosis.timed`.
    func endTurn(at now: UInt64) -> Bool {
        assert(isListed)
        settleTimes(at: now)
        isListed = !items.isEmpty
        return isListed
    }

    /// - Returns: the start time of the next command, or nil if timing is off.
    func start() -> UInt64? {
        guard diagnosis.isTiming else { return nil }
        let now: UInt64 = clients.loop.now
        settleTimes(at: now)
        return now
    }

    func didDispatch(_ command: RESPCommand, since: UInt64) {
        // A queued command has not run yet, and a blocking command is expected to be slow.
        guard conversation.session.queuedCommands <= 0, !(hasJob && command.waitsForCopies),
            conversation.job?.sentCommand?.info.mayWait != true
        else { return }
        // Logins are slow by design too, and an unauthenticated client could fill the log with them.
        guard !hasJob || clients.access.tries[conversation.place] == nil else { return }
        guard hasJob || !conversation.answers.isEmpty else {
            return note(command, at: conversation.session.lastCommand, nanoseconds: clients.loop.now - since)
        }
        time(.command(command, index: conversation.session.lastCommand), since: since)
    }

    /// Times commands from the read buffer until all of them are answered.
    func time(_ commands: UnsafeRawBufferPointer, since: UInt64) {
        guard diagnosis.isTiming else { return }
        settleTimes(at: since)
        time(.commands(Array(commands)), since: since)
    }

    private func time(_ subject: Subject, since: UInt64) {
        items.append(.init(subject: subject, since: since, end: conversation.answers.tail, hasJob: hasJob))
        guard !isListed else { return }
        isListed = true
        diagnosis.timed.append(conversation)
        clients.hasRedisWork = true
    }

    /// Records the commands that have been answered.
    private func settleTimes(at now: UInt64) {
        guard !items.isEmpty else { return }
        if items[items.count - 1].hasJob, !hasJob, var last = items.popLast() {
            (last.end, last.hasJob) = (conversation.answers.tail, false)
            items.append(last)
        }
        let answered = conversation.answers.tail - UInt64(conversation.answers.count)
        while !items.isEmpty, items[0].end <= answered, !items[0].hasJob, let item = items.popFirst() {
            switch item.subject {
            case .command(let command, let index): note(command, at: index, nanoseconds: now - item.since)
            case .commands(let resp): resp.withUnsafeBytes { note(commands: $0, nanoseconds: now - item.since) }
            }
        }
    }

    /// - Parameter index: in `CommandTable.pages`.
    private func note(_ command: RESPCommand, at index: Int, nanoseconds: UInt64) {
        redis.counters.time(index, nanoseconds: nanoseconds)
        note(command, nanoseconds: nanoseconds)
    }

    func note(commands resp: UnsafeRawBufferPointer, nanoseconds: UInt64) {
        guard Int64(nanoseconds / 1_000) >= diagnosis.slowLog.threshold, diagnosis.slowLog.threshold >= 0 else { return }
        var start: Int? = 0
        while let offset = start {
            start = resp.withCommand(at: offset, bulkBytesMax: Limits.largeValueBytes) { arguments, bytes in
                note(RESPCommand(count: arguments.count) { arguments[$0] }, nanoseconds: nanoseconds)
                return offset + bytes.count
            }
        }
    }

    private func note(_ command: @autoclosure () -> RESPCommand, nanoseconds: UInt64) {
        let (diagnosis, microseconds) = (diagnosis, Int64(nanoseconds / 1_000))
        diagnosis.note("command", microseconds: microseconds, at: clients.loop.walltime)
        guard diagnosis.slowLog.threshold >= 0, microseconds >= diagnosis.slowLog.threshold else { return }
        // The wall clock has whole milliseconds. Further digits keep apart the entries that two nodes make in one of them.
        let time: UInt64 = clients.loop.walltime * 1_000 + clients.loop.now % 1_000
        diagnosis.slowLog.add(
            .init(
                time: Int64(time), microseconds: microseconds, words: command().shortened,
                address: conversation.address, name: Array(conversation.session.name.prefix(RESPCommand.bytesKeptMax)),
                database: conversation.session.database.number))
    }
}

extension RESPCommand {
    fileprivate var waitsForCopies: Bool { slice(0).means("wait") || slice(0).means("waitaof") }
}
