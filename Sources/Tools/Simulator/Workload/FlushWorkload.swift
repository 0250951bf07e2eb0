import TorcBase
import TorcModel
import TorcRequests

/// One client that fills two databases, flushes them, and looks at once, while the flushed keys are being removed.
///
/// Every write has a value of its own. No read may show a value that was acknowledged before a flush of both databases, and DBSIZE must
/// agree with KEYS. A key that is set after the flush must be there.
final class FlushWorkload: SideWorkload {
    static let databases: [Database] = [Database(number: 14), Database(number: 15)]
    private static let keys: [String] = (0..<8).map { "k\($0)" }

    private var written: Set<String> = []
    private var flushed: Set<String> = []
    private var valueCount: Int = 0
    /// False once a flush or swap has had no answer: it may take effect at any time.
    private var isCertain: Bool = true

    init(_ world: World) { super.init(world, number: 20) }

    func start() { fill(Self.databases.shuffled(using: &clients.random)) }

    // MARK: One round

    private func fill(_ order: [Database]) {
        let value: String = newValue()
        let strings: [String] = Self.keys.filter { _ in clients.random.chance(permille: 700) }.flatMap { [$0, value] }
        let fields: [String] = (0..<40).flatMap { ["f\($0)", String(repeating: "v", count: 70)] }
        let commands: [[String]] = [
            ["mset", "k0", value] + strings, ["set", "brief", value, "px", "20"], ["hset", "hash"] + fields,
        ]
        send([write(commands, in: order[0])], in: order[0], pause: .milliseconds(400)) { [unowned self] outcomes in
            if case .written = outcomes[0] { written.insert(value) }
            send([write([["flushdb"]], in: order[1])], in: order[1]) { [unowned self] outcomes in
                if isAcknowledged(outcomes[0]) { flush(order) } else { start() }
            }
        }
    }

    /// The reads behind the flush meet it while it is pending.
    private func flush(_ order: [Database]) {
        let (database, doomed): (Database, String) = (order[0], newValue())
        let commands: [[String]] = clients.random.chance(permille: 500) ? [["flushdb"]] : [["set", "k1", doomed], ["flushdb"]]
        look(behind: [write(commands, in: database)], in: database) { [unowned self] outcomes in
            guard isAcknowledged(outcomes[0]) else { return start() }
            flushed.formUnion(written.union([doomed]))
            written = []
            refill(order)
        }
    }

    private func refill(_ order: [Database]) {
        let (key, value): (String, String) = (anyKey(), newValue())
        let name: [UInt8] = order[0].name(of: Array(key.utf8))
        let set: Request = (.set(value: Array(value.utf8), ttlMilliseconds: nil), name)
        look(behind: [set], in: order[0]) { [unowned self] outcomes in
            guard case .written = outcomes[0] else { return start() }
            written.insert(value)
            guard clients.random.chance(permille: 500) else { return expect(key, value, in: order[0]) }
            send([(.procedure(.swap(order[0], order[1])), [])], in: order[0]) { [unowned self] outcomes in
                if isAcknowledged(outcomes[0]), outcomes[0]?.isErrorReply == false {
                    expect(key, value, in: order[1])
                } else {
                    start()
                }
            }
        }
    }

    private func expect(_ key: String, _ value: String, in database: Database) {
        let begin: Instant = world.now
        look(behind: [(.get, database.name(of: Array(key.utf8)))], in: database) { [unowned self] outcomes in
            if outcomes[0] == .notFound, isCertain { fail("\(value) was set after the last flush, and is gone", since: begin) }
            start()
        }
    }

    // MARK: Looking

    /// Sends `requests` and reads behind them, which are judged after `goOn` has heard of the requests.
    private func look(behind requests: [Request], in database: Database, _ goOn: @escaping ([Outcome?]) -> Void) {
        let names: [[UInt8]] = [anyKey(), anyKey()].map { database.name(of: Array($0.utf8)) }
        let all: Operation = procedure([["dbsize"], ["keys", "*"], ["mget"] + Self.keys], in: database, isWrite: false)
        let begin: Instant = world.now
        send(requests + names.map { (.get, $0) } + [(all, [])], in: database) { [unowned self] outcomes in
            goOn(outcomes)
            for outcome in outcomes.dropFirst(requests.count) { judge(outcome, since: begin) }
        }
    }

    private func judge(_ outcome: Outcome?, since begin: Instant) {
        var lines: [String] = outcome?.replyLines.map(String.init) ?? []
        // The one key with a ttl counts until it is removed, if it has expired on disk.
        let mayCountExpired: Bool = world.settings.hasColdEntries && !lines.contains("brief")
        if lines.count > 1, let size = Int(lines[0].dropFirst()), let listed = Int(lines[1].dropFirst()),
            size != listed, size != listed + 1 || !mayCountExpired
        {
            fail("DBSIZE is \(lines[0]), and KEYS has \(lines[1])", since: begin)
        }
        if case .found(let entry) = outcome { lines.append(String(decoding: entry.value, as: UTF8.self)) }
        if let value = lines.first(where: flushed.contains) { fail("\(value) is shown after it was flushed", since: begin) }
    }

    private func fail(_ text: String, since begin: Instant) {
        let slots: [Slot] = Self.databases.compactMap(\.slot)
        guard slots.allSatisfy({ world.checks.judge(of: $0) != nil }) else { return }
        guard slots.allSatisfy({ world.checks.rot.overlapping(in: $0, since: begin).isEmpty }) else {
            return world.skip(\.corruptReads)
        }
        world.fail(.flush, text)
    }

    // MARK: Asking

    private typealias Request = (Operation, name: [UInt8])

    private func anyKey() -> String { Self.keys[Int.random(in: Self.keys.indices, using: &clients.random)] }

    private func newValue() -> String {
        valueCount += 1
        return "value\(valueCount)"
    }

    private func isAcknowledged(_ outcome: Outcome?) -> Bool {
        if case .written = outcome { return true }
        isCertain = false
        return false
    }

    private func procedure(_ commands: [[String]], in database: Database, isWrite: Bool) -> Operation {
        .procedure(Procedure(commands.map { RESPCommand($0.map { Array($0.utf8) }) }, in: database, .two, isWrite: isWrite))
    }

    private func write(_ commands: [[String]], in database: Database) -> Request {
        (procedure(commands, in: database, isWrite: true), [])
    }

    private func send(
        _ requests: [Request], in database: Database, pause: Duration = .milliseconds(3), _ hear: @escaping ([Outcome?]) -> Void
    ) {
        clients.send(pipeline: requests, in: database.slot(of: []), pause: pause, hear: hear)
    }

    // MARK: At rest

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped else { return nil }
        return remains(of: "a flush", in: Self.databases.compactMap(\.slot), [.flush, .garbage])
            ?? (clients.pendingCount == 0 ? nil : "a client of flushes still waits")
    }
}
