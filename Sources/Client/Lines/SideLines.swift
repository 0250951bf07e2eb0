import TorcProtocol
import TorcUV

/// Gives each `SideTask` a connection, and another one when that is lost.
///
/// Silence on such a line says nothing. So they go to the session's home, which is asked for a sign of life while there are any, one question
/// for all; when the session gives that server up they follow it to the next.
///
/// Unchecked: only the loop's thread touches it.
final class SideLines: @unchecked Sendable {
    ///     homeless ── the home has answered ──▶ dialing ──▶ connected
    ///        ▲──────────────── lost ───────────────┴────────────┘
    private enum Place {
        case homeless
        case dialing(Dial, beside: Connection)
        case connected(SideLine, since: UInt64)
    }

    private struct Item {
        let task: any SideTask
        var place = Place.homeless
        /// Lines in a row that were lost at once.
        var failures = 0
    }

    private static let idleMax = 16
    private static let failuresMax = 5

    private unowned let session: Session
    private var items: [UInt64: Item] = [:]
    private var idle: [SideLine] = []
    private var timer: Timer?
    private var isAsking = false
    /// The home may still serve a client whose password or certificate opens no new line.
    private var lockout: Lockout?

    init(_ session: Session) { self.session = session }

    /// - Parameter ticket: no other task has it.
    func add(_ task: any SideTask, as ticket: UInt64) {
        items[ticket] = Item(task: task)
        if task.speaksJSON, let line = idle.popLast() { begin(ticket, on: line) } else { ask() }
        if timer?.isStarted != true { lookAgain(after: interval) }
    }

    func cancel(_ ticket: UInt64) {
        guard let item = items[ticket] else { return }
        let line: SideLine? = if case .connected(let line, _) = item.place { line } else { nil }
        if item.task.cancel(on: line) { remove(ticket) }
    }

    func close() {
        timer?.close()
        timer = nil
        for line in idle { line.close() }
        idle = []
        for ticket in items.keys { remove(ticket)?.fail(TorcError(.closed, "the client was closed")) }
    }

    // MARK: The home

    private var interval: Duration { min(max(session.options.timeout / 4, .milliseconds(10)), .seconds(1)) }

    private func lookAgain(after delay: Duration) {
        timer = timer ?? Timer(session.loop) { [unowned self] in if items.isEmpty { timer?.stop() } else { ask() } }
        timer?.start(after: delay, every: interval)
    }

    private func ask() {
        // Any key will do: its slot makes the answer short.
        let request = JSONRequest(kind: .slots, key: [UInt8(ascii: "?")])
        var bytes: [UInt8] = []
        guard !isAsking, (try? request.write(to: &bytes)) != nil else { return }
        isAsking = true
        // The other servers are to be known before this one is lost.
        if session.askedAt == 0 { session.map.expire() }
        session.onRequest(Exchange(request, bytes: bytes, asker: .sideLines(onFailure: { [self] in onNoServer($0) })))
    }

    func onAlive(_ home: Connection) {
        isAsking = false
        if let lockout, !homeless.isEmpty, !session.mayTry(after: lockout) { return onNoServer(lockout.error) }
        for ticket in homeless {
            let language: Language = items[ticket]?.task.speaksJSON == true ? .json : .resp
            let dial = session.dial(home.server, speaking: language) { [unowned self] outcome in
                switch outcome {
                case .connected(let stream): begin(ticket, on: SideLine(stream, beside: home))
                case .failed(let error): lose(ticket, to: error)
                }
            }
            items[ticket]?.place = .dialing(dial, beside: home)
        }
    }

    private func onNoServer(_ error: TorcError) {
        isAsking = false
        for ticket in homeless { remove(ticket)?.fail(error) }
    }

    func onBroken(_ connection: Connection, _ reason: String) {
        dropIdle { $0.parent === connection }
        for (ticket, item) in items {
            switch item.place {
            case .dialing(_, let parent): if parent === connection { lose(ticket, reason) }
            case .connected(let line, _): if line.parent === connection { lose(ticket, reason) }
            case .homeless: break
            }
        }
    }

    private var homeless: [UInt64] { items.filter { if case .homeless = $0.value.place { true } else { false } }.keys.sorted() }

    // MARK: Lines

    private func begin(_ ticket: UInt64, on line: SideLine) {
        items[ticket]?.place = .connected(line, since: session.now)
        line.stream.onRead = { [unowned self] in take($0, ticket) }
        line.stream.onClose = { [unowned self] in lose(ticket, to: TorcError($0)) }
        items[ticket]?.task.begin(on: line)
    }

    private func take(_ bytes: UnsafeRawBufferPointer, _ ticket: UInt64) {
        guard let item = items[ticket], case .connected(let line, _) = item.place else { return }
        lockout = nil
        switch item.task.take(bytes) {
        case .goesOn: break
        case .broken(let reason): lose(ticket, reason)
        case .ended(leavesLineUsable: true) where idle.count < Self.idleMax:
            items[ticket] = nil
            idle.append(line)
            line.stream.onClose = { [unowned self] _ in dropIdle { !$0.stream.isOpen } }
        case .ended: remove(ticket)
        }
    }

    private func dropIdle(where isLost: (SideLine) -> Bool) {
        for line in idle where isLost(line) { line.close() }
        idle.removeAll(where: isLost)
    }

    private func lose(_ ticket: UInt64, to error: TorcError) {
        guard error.denial != nil else { return lose(ticket, error.message) }
        lockout = Lockout(error, at: session.now, after: lockout)
        remove(ticket)?.fail(error)
    }

    private func lose(_ ticket: UInt64, _ reason: String) {
        guard var item = items[ticket] else { return }
        remove(ticket)
        if case .connected(_, let since) = item.place, session.now - since > interval.milliseconds { item.failures = 0 }
        guard item.task.mayBeginAgain, item.failures < Self.failuresMax else {
            return item.task.fail(TorcError(.unavailable, "unavailable: the connection was lost (\(reason))"))
        }
        items[ticket] = Item(task: item.task, failures: item.failures + 1)
        lookAgain(after: .milliseconds(50 * item.failures))
    }

    @discardableResult
    private func remove(_ ticket: UInt64) -> (any SideTask)? {
        let item = items.removeValue(forKey: ticket)
        switch item?.place {
        case .dialing(let dial, _): dial.cancel()
        case .connected(let line, _): line.close()
        case .homeless, nil: break
        }
        return item?.task
    }
}
