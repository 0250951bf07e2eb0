import TorcBase
import TorcModel
import TorcRedis

/// Around every command that is not plain. Its time runs from when it is taken up until its reply is made and those before it are:
/// in a ring the wait for other nodes is what makes a command slow.
extension RedisConversation {
    private var diagnosis: Diagnosis { redis.diagnosis }
    private var hasJob: Bool { job != nil || nextJob != nil }

    /// - Returns: the time, for `didTake`; nil: nothing is timed.
    func willTake(_ command: RESPCommand) -> UInt64? {
        let now = diagnosis.isTiming ? clients.loop.now : nil
        if let now { settleTimes(at: now) }
        guard subscriber != nil else { return now }
        catchUp()
        if command.count == 1, command.slice(0).means("reset") {
            endListening()
            awaitOtherNodes()
        }
        return now
    }

    func didTake(_ command: RESPCommand, since: UInt64?) {
        guard !session.hasRejected else { return }
        if diagnosis.isMonitored { show(command) }
        // What is only queued is not done yet, and what waits is meant to take long.
        guard let since, session.queuedCommands <= 0, !(hasJob && command.waitsForCopies), job?.series?.mayWait != true
        else { return }
        // So is a login, and anybody could fill the log with those.
        guard !hasJob || clients.access.tries[place] == nil else { return }
        guard hasJob || !answers.isEmpty else {
            return note(command, at: session.lastCommand, nanoseconds: clients.loop.now - since)
        }
        time(.command(command, index: session.lastCommand), since: since)
    }

    /// Times commands from the read buffer until all of them are answered.
    func time(_ commands: UnsafeRawBufferPointer, since: UInt64) {
        guard diagnosis.isTiming else { return }
        settleTimes(at: since)
        time(.commands(Array(commands)), since: since)
    }

    private func time(_ subject: TimedCommands.Subject, since: UInt64) {
        timed.items.append(.init(subject: subject, since: since, end: answers.tail, hasJob: hasJob))
        guard !timed.isListed else { return }
        timed.isListed = true
        diagnosis.timed.append(self)
        clients.hasRedisWork = true
    }

    /// Notes those that have their replies.
    func settleTimes(at now: UInt64) {
        let timed = timed
        guard !timed.items.isEmpty else { return }
        if timed.items[timed.items.count - 1].hasJob, !hasJob, var last = timed.items.popLast() {
            (last.end, last.hasJob) = (answers.tail, false)
            timed.items.append(last)
        }
        let answered = answers.tail - UInt64(answers.count)
        while !timed.items.isEmpty, timed.items[0].end <= answered, !timed.items[0].hasJob, let item = timed.items.popFirst() {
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

    func note(_ command: @autoclosure () -> RESPCommand, nanoseconds: UInt64) {
        let (diagnosis, microseconds) = (diagnosis, Int64(nanoseconds / 1_000))
        diagnosis.note("command", microseconds: microseconds, at: clients.loop.walltime)
        guard diagnosis.slowLog.threshold >= 0, microseconds >= diagnosis.slowLog.threshold else { return }
        // The wall clock has whole milliseconds. Further digits keep apart the entries that two nodes make in one of them.
        let time: UInt64 = clients.loop.walltime * 1_000 + clients.loop.now % 1_000
        diagnosis.slowLog.add(
            .init(
                time: Int64(time), microseconds: microseconds, words: command().shortened,
                address: address, name: Array(session.name.prefix(RESPCommand.bytesKeptMax))))
    }

    private func show(_ command: RESPCommand) {
        guard !CommandTable.pages[session.lastCommand].flags.contains("admin") else { return }
        let time = clients.loop.walltime
        let fraction = String(1_000 + time % 1_000).dropFirst()
        redis.publish(
            monitorLine: "\(time / 1_000).\(fraction)000 [\(session.database.number) \(address)]\(command.quoted)")
    }
}

extension RESPCommand {
    fileprivate var waitsForCopies: Bool { slice(0).means("wait") || slice(0).means("waitaof") }
}
