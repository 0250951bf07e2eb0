import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// A client that speaks HTTP: a program, a person with `curl`, or a browser.
///
/// One request runs at a time, so pipelined requests always take effect in order.
final class HTTPConversation: Conversation {
    /// Continues a job with the outcome of a query. An error becomes the response.
    typealias Handler = (Outcome) throws(HTTPFault) -> Void

    private enum Open {
        case key(HTTPKeyRequest, HTTPExchange)
        case command(HTTPExchange)
        case desk(HTTPExchange, DeskAnswer)
        /// A request of the job, with its continuation.
        case question(Handler)
    }

    /// How an answer from the node itself is presented.
    enum DeskAnswer {
        /// The answer is JSON already.
        case status
        /// The answer is text, to be wrapped in JSON.
        case result
        /// The answer goes to all event streams, and is not a response on this connection.
        case events
    }

    /// The owning connection keeps this alive.
    unowned(unsafe) let clients: Clients
    let http: HTTPNode
    let place: Int
    let gate: HTTPGate
    var isLoggingIn = false
    let reader = HTTPMessageReader()
    private var answers: AnswerQueue<Open>
    /// The exchange that the running job will answer, or nil if there is no job.
    private var job: HTTPExchange?
    private var isStreaming: Bool = false
    /// The GET whose form the reader remembers.
    var usual: (request: HTTPKeyRequest, exchange: HTTPExchange)?
    /// The running request's method and start time, in nanoseconds of the loop's clock.
    private var current: (method: String, since: UInt64)?
    /// True after the client's last request, or after a protocol error.
    private var hasEnded = false
    /// The loop time of the first byte of incomplete headers; nil if there are none.
    private(set) var headSince: UInt64?

    init(_ http: HTTPNode, place: Int, firstSequence: UInt64) {
        self.http = http
        clients = http.clients
        self.place = place
        answers = AnswerQueue(first: firstSequence)
        gate = HTTPGate(clients, place: place)
        http.add(self)
    }

    var speaks: ProtocolKind { .http }
    var openRequests: Int { answers.count }
    var answerBytes: Int { answers.bytes }
    var hasOutput: Bool { answers.hasOutput }
    var output: Output { answers.output }
    var isBlocked: Bool { job != nil || !answers.isEmpty || isLoggingIn }
    var isWaiting: Bool { commandToken.flatMap { clients.requests?.isWaiting($0) } == true }
    var pendingBytes: Int { reader.pendingBytes }
    var nextSequence: UInt64 { answers.tail }
    /// Whether it waits for the rest of a request.
    var isWithinMessage: Bool { !isBlocked && reader.isWithinMessage }

    func append(_ bytes: UnsafeRawBufferPointer) { reader.append(bytes) }
    func lookAhead(_ see: (RequestView) -> Void) {}
    func clearOutput() { answers.clearOutput() }

    func hurry() {
        if isStreaming, job != nil { endStream() }
        endWaiting()
    }

    /// The token of the running Redis command, if any.
    private var commandToken: UInt64? {
        guard !answers.isEmpty, case .command = answers.waiting(answers.tail - 1) else { return nil }
        return ClientToken(place: place, sequence: answers.tail - 1).rawValue
    }

    private func endWaiting() {
        if let commandToken { clients.endWaiting(commandToken) }
    }

    func close() {
        endWaiting()
        job = nil
        http.remove(self)
    }

    // MARK: Requests

    func takeNext(openMax: Int) -> ConversationStep {
        guard !isLoggingIn else { return .blocked }
        // A connection that ends is not read, and nobody would notice that the client of a waiting command has gone.
        guard !hasEnded else { return commandToken != nil ? .blocked : .ends }
        guard !isBlocked else { return reader.pendingBytes > 0 ? .blocked : .needsBytes }
        if takeUsual() { return .taken }
        do throws(HTTPFault) {
            switch try reader.next() {
            case .message(let message):
                headSince = nil
                hasEnded = !message.keepsAlive
                current = (message.method, clients.loop.now)
                if gate.knows(message) { take(message) } else { identify(message) { [self] in take(message, failure: $0) } }
            case .awaitsContinue: identifyBeforeBody { [self] in answers.appendAnswer { $0.bytes += HTTPResponseWriter.goOn } }
            case .needsBytes:
                headSince = reader.isWithinHead ? headSince ?? clients.loop.turnTime : nil
                guard reader.pendingBytes > Guests.requestBytesMax, identifyBeforeBody() else { return .needsBytes }
            }
        } catch {
            refuse(error)
            return .ends
        }
        return .taken
    }

    func endInput() {
        endWaiting()
        if reader.isWithinMessage { refuse(HTTPFault(.badRequest, "the input ends within a request", closes: true)) }
    }

    func dropInput(_ reason: String) {
        endWaiting()
        // Its answer would come behind the last one.
        job = nil
        refuse(HTTPFault(.requestTimeout, reason, closes: true))
    }

    /// Sends an error as the connection's last response.
    private func refuse(_ fault: HTTPFault) {
        hasEnded = true
        reader.end()
        say(HTTPResponse(fault), .last)
    }

    /// - Parameter failure: why authentication failed, if it did.
    private func take(_ message: HTTPMessage, failure: Denial? = nil) {
        let exchange = HTTPExchange(message, reader: http.rules.reader(of: message))
        do throws(HTTPFault) {
            let request = try HTTPRequest(message, layout: clients.layout)
            try http.rules.check(request, of: message, isKnown: http.isNode)
            try gate.check(request, failure: failure)
            carryOut(request, message, exchange)
        } catch {
            say(HTTPResponse(error, to: message), exchange)
        }
    }

    /// The fast path for a GET that differs from the previous one only in its key. It has the same effect as `take`.
    private func takeUsual() -> Bool {
        guard let usual, !http.redirects else { return false }
        return reader.nextOfForm { key in
            guard gate.rights?.allowsGet(of: key) != false else { return false }
            let request = RequestView(.get, slot: Slot(key: key), key: key, consistency: .quorum)
            let token = ClientToken(place: place, sequence: answers.tail).rawValue
            current = ("GET", clients.loop.now)
            headSince = nil
            http.requestCount += 1
            let count = withUnsafePointer(to: request) {
                clients.submitInPlace(UnsafeBufferPointer(start: $0, count: 1), token: token) { _, reception in
                    switch reception {
                    case .answered(let answer):
                        answers.appendAnswer { write(answer, usual.exchange, &$0) }
                        answers.pass(1)
                        noteEnd()
                    case .unconfirmed(let answer):
                        _ = answers.append(.key(usual.request, usual.exchange), behind: nil) {
                            write(answer, usual.exchange, &$0)
                        }
                    case .underWay: _ = answers.append(.key(usual.request, usual.exchange))
                    }
                    return true
                }
            }
            return count > 0
        }
    }

    private func carryOut(_ request: HTTPRequest, _ message: HTTPMessage, _ exchange: HTTPExchange) {
        switch request.kind {
        case .key(let request):
            http.requestCount += 1
            let slot = request.slot
            if let leader = http.leaderElsewhere(of: slot, for: request) {
                let isEncrypted = clients.connection(at: place)?.isEncrypted == true
                return say(HTTPResponse(redirecting: message, to: leader, isEncrypted: isEncrypted), exchange)
            }
            if case .write = request.operation, case let precondition = HTTPPrecondition(message), !precondition.needsOneAttempt {
                return beginJob(exchange) { compareAndSwap(request, under: precondition) }
            }
            if request.isPlainGet, exchange.isUsual, message.body.isEmpty {
                usual = (request, exchange)
                reader.rememberForm()
            }
            let sequence = answers.append(.key(request, exchange))
            submit(request.question(in: slot), key: request.name, slot, request.consistency, sequence)
        case .keys(let page):
            http.requestCount += 1
            beginJob(exchange) { listKeys(page) }
        case .command(let request):
            http.requestCount += 1
            submit(request, exchange)
        case .collection(let page):
            http.requestCount += 1
            beginJob(exchange) { readCollection(page) }
        case .node(let request): carryOut(request, exchange)
        case .login: say(gate.token, exchange)
        case .options: say(http.options(for: message), exchange)
        case .help: say(http.help(namesNode: gate.rights?.isOfGuest != true), exchange)
        case .board: say(HTTPBoard.response, exchange)
        }
    }

    private func submit(_ request: HTTPCommandRequest, _ exchange: HTTPExchange) {
        do throws(RedisFault) {
            let command = try LoneCommand(request.words, in: request.database)
            // A blocking command's duration says nothing about the node's latency.
            if command.mayWait { current = nil }
            let token = ClientToken(place: place, sequence: answers.append(.command(exchange))).rawValue
            clients.submit(command, consistency: request.consistency, rights: gate.rights, token: token)
        } catch {
            say(HTTPCommandRequest.response(to: error.outcome), exchange)
        }
    }

    private func submit(_ operation: Operation, key: [UInt8], _ slot: Slot, _ level: Consistency, _ sequence: UInt64) {
        clients.submit(
            operation, key: key, slot: slot, consistency: level, token: ClientToken(place: place, sequence: sequence).rawValue)
    }

    /// - Parameter ask: must ensure that the token is answered.
    func askDesk(_ exchange: HTTPExchange, _ answer: DeskAnswer, _ ask: (any NodeDesk, _ token: UInt64) -> Void) {
        let token = ClientToken(place: place, sequence: answers.append(.desk(exchange, answer))).rawValue
        clients.ask(token) { ask($0, token) }
    }

    // MARK: Jobs

    /// A job is a request that takes several steps. It runs alone, and ends with `finish` or `fail`.
    func beginJob(_ exchange: HTTPExchange, _ start: () -> Void) {
        job = exchange
        start()
    }

    /// Sends a query of the job. `handle` may be called before this returns, and is not called after the job has ended.
    func ask(
        _ operation: Operation, key: [UInt8] = [], _ slot: Slot, at level: Consistency = .quorum, then handle: @escaping Handler
    ) {
        submit(operation, key: key, slot, level, answers.append(.question(handle)))
    }

    func finish(_ response: HTTPResponse) {
        guard let exchange = job.take() else { return }
        say(response, exchange)
        clients.connection(at: place)?.onAnswer()
    }

    func fail(_ error: HTTPFault) { finish(HTTPResponse(error)) }

    // MARK: Streamed responses

    /// `GET /cluster/events`. The job lasts until the client closes its side.
    func streamEvents(_ exchange: HTTPExchange) {
        isStreaming = true
        sayFirst(HTTPResponse(.ok, .events, http.events.greeting), exchange)
        if exchange.isHead { endStream() } else { http.events.add(self) }
    }

    /// Starts a response that lasts until the connection closes. No further request is read.
    func sayFirst(_ response: HTTPResponse, _ exchange: HTTPExchange) {
        hasEnded = true
        reader.end()
        say(response, exchange.last)
    }

    /// Continues that response. All receivers share the bytes.
    func sayMore(_ bytes: [UInt8]) {
        guard job != nil else { return }
        answers.appendAnswer { $0.append(shared: bytes) }
        clients.connection(at: place)?.onAnswer()
    }

    private func endStream() {
        job = nil
        clients.connection(at: place)?.onAnswer()
    }

    // MARK: Answers

    func say(_ response: HTTPResponse, _ exchange: HTTPExchange) {
        answers.appendAnswer { write(response, exchange, &$0) }
    }

    func complete(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        switch answers.waiting(sequence) {
        case .key(let request, let exchange):
            var response = request.response(to: outcome)
            if request.consistency == .one, server == clients.node {
                response.lag = clients.ring?.lag(of: request.slot)?.wholeMilliseconds
            }
            answer(sequence, response, exchange)
        case .command(let exchange):
            answer(sequence, HTTPCommandRequest.response(to: outcome), exchange)
        case .question(let handle):
            answers.answer(sequence) { _, _ in }
            guard job != nil else { return }
            do { try handle(outcome) } catch { fail(error) }
        case .desk(_, .events): publish(sequence, HTTPResponse(HTTPFault(outcome)).body)
        case .desk(let exchange, _): answer(sequence, HTTPResponse(HTTPFault(ofOrder: outcome)), exchange)
        case nil: return
        }
    }

    private func answer(_ sequence: UInt64, _ response: HTTPResponse, _ exchange: HTTPExchange) {
        answers.answer(sequence) { write(response, exchange, &$1) }
    }

    func confirm(_ sequence: UInt64) -> Int {
        let count = answers.confirm(sequence)
        if count > 0 { noteEnd() }
        return count
    }

    func completeStatus(_ sequence: UInt64, _ text: [UInt8]) {
        guard case .desk(let exchange, let form) = answers.waiting(sequence) else { return }
        switch form {
        case .status: answer(sequence, HTTPResponse(.ok, .json, text + "\n".utf8), exchange)
        case .events: publish(sequence, text)
        case .result:
            var object = JSONObject()
            object.add("result", String(decoding: text, as: UTF8.self))
            answer(sequence, HTTPResponse(.ok, .json, object.line), exchange)
        }
    }

    private func publish(_ sequence: UInt64, _ text: [UInt8]) {
        answers.answer(sequence) { _, _ in }
        http.events.publish(text)
    }

    func refuse(_ sequence: UInt64, _ reason: String) {
        guard case .desk(let exchange, _) = answers.waiting(sequence) else { return }
        answer(sequence, HTTPResponse(HTTPFault(.badRequest, reason)), exchange)
    }

    private func write(_ response: HTTPResponse, _ exchange: HTTPExchange, _ output: inout Output) {
        http.write(response, to: exchange, at: now, into: &output)
        noteEnd()
    }

    private func write(_ answer: AnswerView, _ exchange: HTTPExchange, _ output: inout Output) {
        if case .value(let entry?) = answer, !entry.isCollection, entry.value.count < Limits.largeValueBytes {
            http.write(entry, to: exchange, at: now, into: &output)
        } else {
            http.write(HTTPKeyRequest.response(toPlainGet: Outcome(answer)), to: exchange, at: now, into: &output)
        }
    }

    private func noteEnd() {
        if let (method, since) = current { http.note(method, nanoseconds: clients.loop.now - since) }
        current = nil
    }

    var now: Timestamp { clients.time ?? Timestamp(milliseconds: clients.loop.walltime) }
}
