import TorcAdmin
import TorcBase
import TorcInterface
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// A client that speaks the JSON protocol.
final class JSONConversation: Conversation {
    /// The owning connection keeps this alive.
    private unowned(unsafe) let clients: Clients
    private let place: Int
    private let parser: JSONRequestParser
    private var reader: JSONRequestReader
    private var writer: JSONPlainWriter
    /// The look-ahead for plain requests, and that for all others. At least one of them is empty.
    private var plain = LookAhead()
    private var ahead = JSONLookAhead()
    private var answers: AnswerQueue<JSONRequest>
    private var order: ConnectionOrder = ConnectionOrder(comparesKeys: true)
    /// Nil follows the ring.
    private var pipelineOrder: PipelineOrder?
    /// The latest request, if it has to wait for earlier ones.
    private var held: (sequence: UInt64, request: ConnectionOrder.Request, submit: () -> Void)?
    /// The sequence of a command that may block. Later requests wait for its answer.
    private var waiter: UInt64?
    private var isLoggingIn = false

    init(clients: Clients, place: Int, firstSequence: UInt64, parser: JSONRequestParser) {
        self.clients = clients
        self.place = place
        self.parser = parser
        reader = JSONRequestReader(parser: parser)
        writer = JSONPlainWriter(node: clients.node)
        answers = AnswerQueue(first: firstSequence)
        followLayout()
    }

    func followLayout() {
        reader.layout = clients.layout
        ahead.resolve(in: clients.layout)
        plain.removeAll()
        plain.database = clients.layout.zero
        followOrder()
    }

    private func followOrder() {
        order.follow(isStrict: (pipelineOrder ?? clients.pipelineOrder) == .strict, isOneLog: clients.layout == .oneShard)
    }

    var speaks: ProtocolKind { .json }
    var openRequests: Int { answers.count }
    var answerBytes: Int { answers.bytes }
    var hasOutput: Bool { answers.hasOutput }
    var output: Output { answers.output }
    var isBlocked: Bool { waiter != nil || held != nil || isLoggingIn }
    private var commandToken: UInt64? { waiter.map { ClientToken(place: place, sequence: $0).rawValue } }
    var nextSequence: UInt64 { answers.tail }
    var isWaiting: Bool { commandToken.flatMap { clients.requests?.isWaiting($0) } == true }
    var pendingBytes: Int { reader.pendingBytes + ahead.bytes }

    func append(_ bytes: UnsafeRawBufferPointer) {
        reader.append(bytes)
        plain.removeAll()
    }

    func clearOutput() { answers.clearOutput() }
    func close() { hurry() }

    func hurry() {
        if let commandToken { clients.endWaiting(commandToken) }
    }

    func lookAhead(_ see: (RequestView) -> Void) {
        if ahead.isEmpty, plain.database == .zero { plain.showOnly(in: reader, see) }
    }

    func takeNext(openMax: Int) -> ConversationStep {
        guard !isBlocked else { return .blocked }
        followOrder()
        // The plain route echoes the name of an entry as its key, which is right in a sharded database 0 only.
        if ahead.isEmpty, plain.database == .zero, plain.look(into: reader), takePlain(openMax: openMax) {
            return reader.pendingBytes == 0 ? .takenAll : .taken
        }
        do throws(JSONRequestError) {
            guard let item = try ahead.next(of: reader, clients.prefetch) else {
                guard plain.rights?.isOfGuest == true, pendingBytes > Guests.requestBytesMax else { return .needsBytes }
                dropInput("NOAUTH a request may have \(Guests.requestBytesMax) bytes before AUTH")
                return .ends
            }
            submit(item.request, item.slot)
        } catch {
            if error.isHTTP { return .isHTTP }
            refuse(error)
            if error.closes { return .ends }
        }
        return .taken
    }

    func endInput() {
        hurry()
        guard pendingBytes > 0 else { return }
        refuse(JSONRequestError(JSONFault("bad JSON: the input ends within an object", closes: true)))
    }

    func dropInput(_ reason: String) {
        hurry()
        reader = JSONRequestReader(parser: parser)
        reader.layout = clients.layout
        plain.removeAll()
        ahead = JSONLookAhead()
        refuse(JSONRequestError(JSONFault(reason, closes: true)))
    }

    /// Hands the plain requests that have come to the coordinator.
    /// - Returns: whether any was taken up.
    private func takePlain(openMax: Int) -> Bool {
        // The sequence of the latest read whose answer awaits confirmation.
        var found: UInt64?
        // Replies go straight to the output until the first request has to wait.
        var (direct, isFree) = (0, answers.isEmpty)
        let outputMax = clients.limits.outputBytesToPause
        var output = answers.lendOutput()
        let count = plain.hand(
            to: clients, from: reader, gets: .quorum, writes: .quorum,
            token: ClientToken(place: place, sequence: answers.tail).rawValue,
            admit: { order.admit($0, behind: answers.sequences) }
        ) { request, reception in
            if isFree {
                if case .answered(let answer) = reception {
                    writer.write(answer, key: request.key, into: &output.bytes)
                    direct += 1
                    return output.count < outputMax
                }
                answers.pass(direct)
                isFree = false
            }
            switch reception {
            case .answered(let answer):
                answers.appendAnswer { writer.write(answer, key: request.key, into: &$0.bytes) }
            case .unconfirmed(let answer):
                found = answers.append(JSONRequest(request), behind: found) {
                    writer.write(answer, key: request.key, into: &$0.bytes)
                }
            case .underWay:
                _ = answers.append(JSONRequest(request))
                return answers.count < openMax
            }
            return true
        }
        if isFree { answers.pass(direct) }
        answers.takeBack(output)
        if count > 0, let last = plain.lastTaken { reader.skip(last.command) }
        return count > 0
    }

    private func submit(_ request: JSONRequest, _ slot: Slot) {
        if let chosen = request.pipelineOrder {
            pipelineOrder = chosen
            followOrder()
        }
        if let rights = plain.rights, isDenied(request, by: rights) { return }
        if case .command(let words) = request.kind { return submit(words, of: request) }
        let token = ClientToken(place: place, sequence: answers.append(request)).rawValue
        switch request.kind {
        case .command: break
        case .auth(let user, let password): logIn(as: user ?? User.defaultName, password, answers.tail - 1)
        case .operation(let operation):
            let name = request.database.name(of: request.key)
            let question: Operation = operation.question(about: name, of: request.database, in: slot, seen: request.seenInSlot)
            let own: RequestName? = request.name.map(ownName)
            var ordered: ConnectionOrder.Request = ConnectionOrder.Request(isWrite: operation.isWrite, in: slot)
            if case .batch = operation {
                if request.database == .zero, !operation.isOf(slot) {
                    ordered = ConnectionOrder.Request(isWrite: operation.isWrite, in: nil)
                }
                ordered.item = nil
            } else {
                ordered.item = request.key.withUnsafeBytes(XXH3.hash)
            }
            send(ordered, mayPass: request.consistency == .one && !operation.isWrite) { [unowned clients] in
                clients.submit(question, key: name, slot: slot, consistency: request.consistency, name: own, token: token)
            }
        case .status: clients.ask(token) { $0.requestStatus(token: token) }
        case .slots: clients.ask(token) { $0.requestLeaders(of: request.key.isEmpty ? nil : slot, token: token) }
        case .administration(let text): clients.ask(token) { $0.administer(text, token: token) }
        }
    }

    private func submit(_ words: RESPCommand, of request: JSONRequest) {
        do throws(RedisFault) {
            let command = try LoneCommand(words, in: request.database)
            guard request.name == nil || !command.mayWait else {
                throw RedisFault("ERR a command that waits takes no client and seq: it cannot be sent again")
            }
            var request = request
            // The key gives the slot under which the client tracks the versions it has seen.
            request.key = command.key ?? []
            let sequence: UInt64 = answers.append(request)
            if command.mayWait || command.info.usesFunctions { waiter = sequence }
            send(orderRequest(of: command)) { [unowned self, request] in
                clients.submit(
                    command, consistency: request.consistency, name: request.name.map(ownName), rights: plain.rights,
                    token: ClientToken(place: place, sequence: sequence).rawValue)
            }
        } catch {
            complete(answers.append(request), with: error.outcome, servedBy: clients.node)
        }
    }

    private func orderRequest(of command: LoneCommand) -> ConnectionOrder.Request {
        let mayHideKeys: Bool = command.database == .zero && (command.info.usesFunctions || command.info.hasHiddenKeys)
        let slot: Slot? = command.spansSlots || mayHideKeys || command.info.mayRelocate ? nil : command.slot
        var request: ConnectionOrder.Request = order.request(
            isWrite: command.isWrite, in: slot, isScript: !command.info.kind.isData)
        request.item = command.info.hasOneKey ? command.key?.withUnsafeBytes(XXH3.hash) : nil
        return request
    }

    /// Sends the latest request as soon as `order` admits it.
    /// - Parameter mayPass: true for a read from any copy, which keeps no order.
    private func send(_ request: ConnectionOrder.Request, mayPass: Bool = false, _ submit: @escaping () -> Void) {
        let open: Range<UInt64> = answers.oldest..<answers.tail - 1
        guard mayPass || order.admits(request, behind: open) else { return held = (open.upperBound, request, submit) }
        order.note(request, behind: open)
        submit()
    }

    private func sendHeld() {
        guard let (sequence, request, submit) = held, order.admits(request, behind: answers.oldest..<sequence) else { return }
        held = nil
        order.note(request, behind: answers.oldest..<sequence)
        submit()
    }

    private func refuse(_ error: JSONRequestError) {
        answers.appendAnswer { JSONResponseWriter.write(error, node: clients.node, into: &$0.bytes) }
    }

    // MARK: Rights

    func obey(_ rights: Rights?) -> Bool {
        plain.rights = rights
        return (held?.sequence ?? waiter).flatMap { answers.waiting($0) }.flatMap { rights?.denial(of: Demand.all(of: $0)) }
            == nil
    }

    @inline(never)
    private func isDenied(_ request: JSONRequest, by rights: Rights) -> Bool {
        guard let denial = rights.denial(of: Demand.all(of: request)) else { return false }
        clients.access.note(denial, at: place)
        // Another node may have carried out an earlier attempt.
        let isUnknown = denial.reason == .tooEarly && request.name?.isRetry == true
        refuse(JSONRequestError(JSONFault(denial.text + (isUnknown ? Outcome.unknownEnd : "")), id: request.id, key: request.key))
        return true
    }

    /// Scopes a request id to its user. Otherwise a client that guessed another user's ids could read their replies or suppress
    /// their writes. 0xFF never occurs in UTF-8.
    private func ownName(_ name: RequestName) -> RequestName {
        guard clients.access.hasUsers, let user = clients.connection(at: place)?.user, user != User.defaultName else {
            return name
        }
        return RequestName(client: name.client + [0xFF] + user, sequence: name.sequence, isRetry: name.isRetry)
    }

    private func logIn(as user: [UInt8], _ password: [UInt8], _ sequence: UInt64) {
        isLoggingIn = true
        clients.access.logIn(at: place, as: user, password) { [self] denial in
            isLoggingIn = false
            if let denial { refuse(sequence, denial.text) } else { completeStatus(sequence, user) }
            clients.connection(at: place)?.onAnswer()
        }
    }

    // MARK: Answers

    func complete(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        if waiter == sequence { waiter = nil }
        answers.answer(sequence) { request, output in
            JSONResponseWriter.write(outcome, to: request, node: server, into: &output.bytes)
        }
        sendHeld()
    }

    func confirm(_ sequence: UInt64) -> Int {
        defer { sendHeld() }
        return answers.confirm(sequence)
    }

    func completeStatus(_ sequence: UInt64, _ text: [UInt8]) {
        answers.answer(sequence) { request, output in
            JSONResponseWriter.write(status: text, to: request, node: clients.node, into: &output.bytes)
        }
        sendHeld()
    }

    func refuse(_ sequence: UInt64, _ reason: String) {
        answers.answer(sequence) { request, output in
            JSONResponseWriter.write(
                JSONRequestError(JSONFault(reason), id: request.id), node: clients.node, into: &output.bytes)
        }
        sendHeld()
    }
}

extension JSONRequest {
    /// A copy of a plain one.
    fileprivate init(_ request: RequestView) { self.init(kind: .operation(request.operation), key: Array(request.key)) }
}
