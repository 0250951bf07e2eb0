import TorcBase
import TorcUV

/// Makes connections that send in bulk wait, unread, while the ring has enough to do (docs/design/requests.md#overload). A request's timeout
/// begins only when it is taken up, so load makes clients wait and gives no errors. Small requests pass.
///
/// Invariant: every waiting connection is served in the end. Those in the middle of a request go first, and the others in order.
final class Intake {
    private struct Charge {
        /// The sequence of the last request.
        let sequence: UInt64
        let bytes: Int
        let since: UInt64
    }

    /// A connection with this much buffered input sends in bulk.
    static let bulkBytesMin: Int = 16 << 10
    /// In milliseconds. An older request waits for something else, such as a long command.
    private static let chargeTimeMax: UInt64 = 2_000
    private static let reviewInterval: Duration = .milliseconds(50)

    private unowned let clients: Clients
    private var window: IntakeWindow = IntakeWindow()
    /// By the connection's place, oldest first.
    private var charges: [Int: ArraySlice<Charge>] = [:]
    private var unfinished: Deque<ClientConnection> = Deque()
    private var line: Deque<ClientConnection> = Deque()
    /// The connection whose turn it is.
    private var current: ClientConnection?
    private var timer: Timer?

    init(_ clients: Clients) {
        self.clients = clients
        timer = Timer(clients.loop) { [unowned self] in serveWaiting() }
    }

    func close() {
        timer.take()?.close()
        unfinished = Deque()
        line = Deque()
    }

    private var now: UInt64 { clients.loop.turnTime }
    private var isAnyWaiting: Bool { !unfinished.isEmpty || !line.isEmpty }

    /// - Returns: false if the connection has to wait. It is resumed by `goOn`.
    func admits(_ connection: ClientConnection) -> Bool {
        guard connection !== current, !connection.intake.isWaiting else { return connection === current }
        if !isAnyWaiting || connection.intake.isAmidRequest, window.hasRoom(at: now) { return true }
        connection.intake.isWaiting = true
        if connection.intake.isAmidRequest { unfinished.append(connection) } else { line.append(connection) }
        if timer?.isStarted == false { timer?.start(after: Self.reviewInterval) }
        return false
    }

    /// The connection has been admitted, and has taken up so many bytes of its input.
    func note(_ bytes: Int, of connection: ClientConnection) {
        connection.intake.isAmidRequest = bytes < Self.bulkBytesMin && connection.conversation.pendingBytes >= Self.bulkBytesMin
        guard bytes > 0, connection.isOpen, connection.conversation.openRequests > 0 else { return }
        window.open(bytes)
        charges[connection.place, default: []].append(
            Charge(sequence: connection.nextSequence - 1, bytes: bytes, since: now))
        connection.intake.isCharged = true
    }

    /// The connection has written answers, or has closed.
    func settle(_ connection: ClientConnection) {
        while let first = charges[connection.place]?.first, !connection.isOpen || connection.hasAnswered(first.sequence) {
            _ = charges[connection.place]?.popFirst()
            if connection.isOpen { window.answer(first.bytes, at: now) } else { window.forget(first.bytes) }
        }
        if charges[connection.place]?.isEmpty != false { (charges[connection.place], connection.intake.isCharged) = (nil, false) }
        if isAnyWaiting, window.hasRoom(at: now) { timer?.start(after: .zero) }
    }

    private func serveWaiting() {
        if !window.hasRoom(at: now) { forgetStale() }
        while window.hasRoom(at: now), let next = unfinished.popFirst() ?? line.popFirst() {
            (next.intake.isWaiting, current) = (false, next)
            next.goOn()
            current = nil
            if clients.isTurnFull { break }
        }
        if isAnyWaiting { timer?.start(after: window.hasRoom(at: now) ? .zero : Self.reviewInterval) }
    }

    private func forgetStale() {
        for place in Array(charges.keys) {
            let isBlocked: Bool = clients.connection(at: place)?.conversation.isWaiting == true
            while let first = charges[place]?.first, isBlocked || now >= first.since + Self.chargeTimeMax {
                _ = charges[place]?.popFirst()
                window.forget(first.bytes)
            }
        }
    }
}

/// What `Intake` knows of one connection.
struct IntakeState {
    fileprivate var isWaiting: Bool = false
    /// True if its input ended in the middle of a request when it was served last.
    fileprivate var isAmidRequest: Bool = false
    fileprivate(set) var isCharged: Bool = false
}
