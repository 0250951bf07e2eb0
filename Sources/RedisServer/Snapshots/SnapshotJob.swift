import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRDB
import TorcRedis
import TorcUV

/// SYNC: sends the ring's libraries and keys as an RDB file between two random marks, as a diskless Redis does. Each key is as it was at
/// some moment of the walk.
///
/// Invariants:
/// - The last mark is sent only if every slot has answered. Otherwise the connection is closed, so no client keeps a part for the whole.
/// - Few keys are asked for at a time, and none while the client has much to read.
final class SnapshotJob: RedisJob, SlotAsker {
    private typealias Key = (database: Database, name: [UInt8], slot: Slot)

    private static let keysUnderWayMax: Int = 32
    private static let keysPerTurn: Int = 1_000
    private static let unreadBytesMax: Int = 4 << 20
    /// In milliseconds: how long slots may fail to answer.
    private static let troubleMax: UInt64 = 60_000

    private let mark: String = String((0..<40).compactMap { _ in "0123456789abcdef".randomElement() })
    private weak var conversation: RedisConversation?
    private var writer: RDBFileWriter = RDBFileWriter(for: .redis)
    private var trailer: RDBFileWriter.Trailer = RDBFileWriter.Trailer()
    private var timer: Timer?
    /// What is left to walk over, beginning with the current scope.
    private var scopes: ArraySlice<WalkScope> = []
    private var position: RingWalk.Position = RingWalk.Position(slot: 0)
    private var walk: RingWalk?
    private var waiting: Deque<Key> = Deque()
    private var keysUnderWay: Int = 0
    private var troubleSince: UInt64?
    /// An answer may come while its question is asked.
    private var isAsking: Bool = false
    private var isResting: Bool = false

    init(for conversation: RedisConversation) throws(RedisFault) {
        guard conversation.snapshotRequest.canBeServed else { throw SnapshotRequest.refusal }
        if let denial = conversation.session.rights?.denial(of: Demand.ofSnapshot) { throw RedisFault(denial.text) }
        if conversation.snapshotRequest.wantsKeys { scopes = [WalkScope(conversation.session.layout.zero), .otherDatabases] }
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        conversation.redis.functions.read(orElse: { [weak conversation] in conversation?.finish(with: $0) }) {
            [self] functions in
            guard let conversation = self.conversation else { return }
            timer = Timer(conversation.clients.loop) { [weak self] in
                self?.isResting = false
                withExtendedLifetime(self) { $0?.goOn() }
            }
            send(Array("$EOF:\(mark)\r\n".utf8))
            sendToFile(writer.header)
            for library in functions.libraries { writer.add(library: library.text) }
            goOn()
        }
    }

    func hurry() {
        if let connection = conversation?.connection, connection.isBroken { connection.close() }
    }

    func cancel() {
        timer.take()?.close()
        conversation = nil
    }

    private func goOn() {
        guard !isAsking, !isResting, let conversation, let connection = conversation.clients.connection(at: conversation.place)
        else { return }
        isAsking = true
        defer { isAsking = false }
        for _ in 0..<Self.keysPerTurn where !isResting && self.conversation != nil {
            sendToFile(writer.takeRecords())
            guard connection.waitingBytes < Self.unreadBytesMax else { break }
            guard keysUnderWay < Self.keysUnderWayMax else { return }
            if let key = waiting.popFirst() {
                ask(for: key)
            } else if scopes.isEmpty {
                return keysUnderWay == 0 ? finish(conversation) : ()
            } else if !advanceWalk() {
                return
            }
        }
        if !isResting { rest(for: .milliseconds(1)) }
    }

    private func rest(for time: Duration) {
        isResting = true
        timer?.start(after: time)
    }

    // MARK: Names

    /// - Returns: false if the walk waits for a page.
    private func advanceWalk() -> Bool {
        if let walk {
            walk.resume()
        } else if let scope = scopes.first {
            let walk: RingWalk = RingWalk(self, over: scope, from: position, pageMax: 1_000)
            walk.onKeys = { [unowned self] slot, names, next in
                position = next
                guard let database = scope.space == nil ? .zero : Database(in: slot) else { return .goOn }
                for name in names { waiting.append((database, Array(database.key(of: name)), slot)) }
                return waiting.count < Self.keysUnderWayMax ? .goOn : .pause
            }
            walk.onEnd = { [unowned self] fault in
                self.walk = nil
                guard fault == nil else { return noteTrouble() }
                (scopes, position) = (scopes.dropFirst(), RingWalk.Position(slot: 0))
            }
            self.walk = walk
            walk.begin()
        }
        return walk == nil || !waiting.isEmpty
    }

    func ask(_ query: SlotQuery, of slot: Slot, then handle: @escaping (Outcome) -> Void) {
        conversation?.ask(query, of: slot) { [self] outcome in
            handle(outcome)
            goOn()
        }
    }

    func walksOver(_ slot: Slot) -> Bool { conversation?.walksOver(slot) ?? true }

    // MARK: Values

    private func ask(for key: Key) {
        guard let conversation else { return }
        keysUnderWay += 1
        let commands: [RESPCommand] = ["dump", "pexpiretime"].map { RESPCommand([Array($0.utf8), key.name]) }
        let procedure: Procedure = Procedure(commands, in: key.database, .three, isWrite: false)
        conversation.ask(.procedure(procedure), slot: key.slot, at: conversation.levelOfLeader) { [self] outcome in
            keysUnderWay -= 1
            if var reply = outcome.procedureReply {
                add(key, dump: Self.token(in: &reply), expiry: Self.token(in: &reply))
            } else {
                waiting.append(key)
                noteTrouble()
            }
            goOn()
        }
    }

    private static func token(in reply: inout ProcedureReply) -> RESPTokens.Token? {
        var tokens: RESPTokens? = reply.next { _ in }.map(RESPTokens.init)
        return tokens?.next()
    }

    private func add(_ key: Key, dump: RESPTokens.Token?, expiry: RESPTokens.Token?) {
        troubleSince = nil
        if dump == .null { return }
        guard case .string(let payload) = dump, case .number(let time) = expiry,
            (try? writer.add(
                key: key.name, in: Int(key.database.number), expiry: time.integer.flatMap(UInt64.init(exactly:)),
                payload: Array(payload))) != nil
        else { return fail("a key of database \(key.database.number) cannot be dumped; torc export names it") }
    }

    private func noteTrouble() {
        guard let now = conversation?.clients.loop.turnTime else { return }
        let since: UInt64 = troubleSince ?? now
        troubleSince = since
        if now - since < Self.troubleMax { rest(for: .milliseconds(200)) } else { fail("a slot has not answered for a minute") }
    }

    // MARK: Sending

    private func sendToFile(_ bytes: [UInt8]) {
        guard !bytes.isEmpty else { return }
        trailer.add(bytes)
        send(bytes)
    }

    private func send(_ bytes: [UInt8]) {
        guard let conversation else { return }
        conversation.say { $0.output.append(slice: bytes[...]) }
        conversation.clients.connection(at: conversation.place)?.onAnswer()
    }

    private func finish(_ conversation: RedisConversation) {
        send(trailer.bytes + Array(mark.utf8))
        cancel()
        conversation.end {}
    }

    private func fail(_ reason: String) {
        guard let conversation else { return }
        cancel()
        conversation.clients.onWarning?("a snapshot for \(conversation.address) was broken off: \(reason)")
        conversation.clients.connection(at: conversation.place)?.close()
    }
}
