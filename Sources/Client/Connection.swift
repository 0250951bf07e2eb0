import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests
import TorcUV

/// A connection to one server: requests are pipelined on it and answered in order.
///
/// - `waiting` has not been sent, and goes with the others of its turn, in one write.
/// - `sent` has been. When the connection breaks it is sent again elsewhere: reads, and writes with a name, which then say
///   that they come again. A write without a name ends with `outcome unknown`: sent again, it could overwrite what another
///   client wrote since.
final class Connection {
    /// Requests on the wire at a time; the others stay where they can still go to another server.
    private static let sentMax = 1_024
    /// About 8 MiB a second: half of what a node assumes, so that the node gives up first.
    private static let bytesPerMillisecondMin: Int = 8 << 10

    let server: NodeAddress
    private unowned let session: Session
    private let stream: Stream
    private let parser = JSONResponseParser()
    private var framer = JSONFramer(readsAnswers: true)
    private var isOpen = true
    private var hasChosenOrder: Bool = false
    private(set) var waiting = Deque<Exchange>()
    private(set) var sent = Deque<Exchange>()
    /// When the server was last heard, or had nothing to answer; milliseconds on the loop's clock.
    private(set) var heardAt: UInt64 = 0
    /// The id of the node behind it, where that is known.
    var node: String?
    /// Whether requests may go there: whoever has that address has said that it is `node`, or the user gave the address.
    var isProven: Bool
    /// How often in a row the way to that node was in vain; 0 once it has answered a request.
    var failures = 0
    /// What the system had not taken of what was written, when that was looked at last.
    private var unsentBytes = 0
    private var allowance: (span: UInt64, end: UInt64) = (0, 0)
    /// Whether a request was answered on it: then its server may be tried again when it breaks. What stands behind a balancer's
    /// address is another node each time.
    private(set) var hasAnswered = false

    /// - Parameters:
    ///   - node: that is to be behind it; nil: whichever is.
    ///   - isProven: false: that is still to be seen.
    init(_ session: Session, to server: NodeAddress, _ stream: Stream, node: String? = nil, isProven: Bool) {
        self.session = session
        self.server = server
        self.stream = stream
        self.node = node
        self.isProven = isProven
        stream.onRead = { [unowned self] bytes in onBytes(bytes) }
        stream.onClose = { [unowned self] reason in
            let error = TorcError(reason)
            guard error.denial == nil else { return onTurnedAway(error) }
            self.session.onBroken(self, error.message, mayTryAgain: hasAnswered)
        }
    }

    var isIdle: Bool { sent.isEmpty && waiting.isEmpty }

    func add(_ exchange: Exchange) { waiting.append(exchange) }

    /// Sends what waits.
    func flush() {
        guard !waiting.isEmpty, sent.count < Connection.sentMax else { return }
        if sent.isEmpty { heardAt = session.now }
        var batch: [UInt8] = []
        while sent.count < Connection.sentMax, var exchange = waiting.popFirst() {
            exchange.write(to: &batch, seen: session.seen, isFirst: exchange.slot != nil && !hasChosenOrder)
            if exchange.slot != nil { hasChosenOrder = true }
            exchange.sendings += 1
            sent.append(exchange)
        }
        stream.write(batch)
    }

    /// Who takes what is written is there, though it says nothing.
    func noteUploads(at time: UInt64) {
        let left = stream.writeQueueBytes
        if left < unsentBytes { heardAt = time }
        unsentBytes = left
    }

    /// The extra time, in milliseconds, that requests get while large ones or large answers are under way on this connection.
    func sizeAllowance(at time: UInt64) -> UInt64 {
        let span: UInt64 = UInt64(sent.all.reduce(framer.pendingBytes) { $0 + $1.bytes.count } / Self.bytesPerMillisecondMin)
        if span >= allowance.span || time >= allowance.end { allowance = (span, time + span) }
        return allowance.span
    }

    /// Takes out requests that have not been sent.
    func removeWaiting(where leaves: (Exchange) -> Bool) -> [Exchange] { waiting.remove(where: leaves) }

    /// Hands out requests that have been sent. Their answers, should they come, are for nobody.
    func abandon(where leaves: (Exchange) -> Bool) -> [Exchange] {
        let abandoned = sent.all.filter { $0.isFromCaller && leaves($0) }
        if !abandoned.isEmpty { sent.change { if $0.isFromCaller, leaves($0) { $0.asker = .nobody } } }
        return abandoned
    }

    /// Ends it without a call.
    /// - Returns: the requests that have no answer, in their order.
    func close() -> [Exchange] {
        isOpen = false
        stream.onClose = nil
        stream.close()
        return sent.remove() + waiting.remove()
    }

    private func onBytes(_ bytes: UnsafeRawBufferPointer) {
        heardAt = session.now
        framer.append(bytes)
        do throws(JSONFault) {
            while isOpen, let answer = try nextAnswer() {
                if let error = answer.response.error, error.hasPrefix(JSONFault.tooManyClients) {
                    return session.onBroken(self, error)
                }
                if !hasAnswered, let error = answer.error, error.denial == .tlsRequired { return onTurnedAway(error) }
                if let first = sent.first, session.shouldLeave(self, after: answer, to: first) { return leave(after: answer) }
                guard let exchange = sent.popFirst() else { throw JSONFault("an answer to no request") }
                if exchange.isFromCaller { hasAnswered = true }
                session.onAnswer(answer, to: exchange, from: self)
            }
        } catch {
            session.onBroken(self, "it does not answer as a node does: \(error.message)", cause: error)
        }
    }

    /// The node is cut off. The request that it has answered so goes to another server, with all behind it.
    private func leave(after answer: Answer) {
        var wasNotCarriedOut = answer.error?.code == .unavailable
        sent.change {
            if wasNotCarriedOut { $0.sendings -= 1 }
            wasNotCarriedOut = false
        }
        session.onBroken(self, Outcome.cutOff, mayTryAgain: true)
    }

    /// The node has read no request. In TLS 1.3 a client hears only after its handshake that its certificate is refused.
    private func onTurnedAway(_ error: TorcError) {
        if !hasAnswered { sent.change { $0.sendings -= 1 } }
        session.onBroken(self, error.message, denial: error.denial)
    }

    private func nextAnswer() throws(JSONFault) -> Answer? {
        switch framer.next() {
        case nil: return nil
        case .fault(let fault): throw fault
        case .object(let range):
            let response = try parser.parse(framer.bytes.span.extracting(range))
            return Answer(text: Array(framer.bytes[range]), response: response)
        }
    }
}
