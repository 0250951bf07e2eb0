import TorcCluster
import TorcModel

/// Clients of collections, in the first slot of their world.
///
/// Queues: a job is pushed only when the one before it is gone, so a waiter that is not woken stays beside its job to the end. Hashes: all
/// fields are set to one value in one command, so a reply of two moments shows two values.
final class CollectionWorkload: SideWorkload {
    /// What replaces a hash now and then. PEXPIRE and RENAME may meet it.
    static let stringValue: [UInt8] = [1]
    private static let fields = 40
    private static let queues = ["q0", "q1"]
    private static let hashes = ["h0", "h1", "h2"]

    private let database: Database
    private let prefix: String
    private let slot: Slot

    private var pushed = Set<String>()
    private var popped = Set<String>()
    /// Each may have taken a job.
    private var unansweredPops = 0

    init(_ world: World) {
        database = Database(ofSimulated: world.keys[0])
        prefix = String(decoding: database.key(of: world.keys[0]), as: UTF8.self)
        slot = Slot(ofSimulated: world.keys[0])
        super.init(world, number: 1)
    }

    func start() {
        for queue in Self.queues { push(to: queue) }
        for queue in Self.queues + Self.queues.prefix(1) { pop(from: queue) }
        changeHash()
        readHash()
    }

    private var isStopped: Bool { clients.isStopped }
    private var token: UInt64 { clients.token }

    // MARK: Queues

    private func push(to queue: String) {
        guard !isStopped else { return }
        ask(["llen", prefix + queue], isWrite: false) { [unowned self] length in
            guard length == [":0"], !isStopped else { return push(to: queue) }
            // Some have replies that are too long to be remembered.
            let job = String(repeating: "job\(token)", count: [1, 1, 20, 100][Int(token % 4)])
            ask(["rpush", prefix + queue, job], pause: .milliseconds(1)) { [unowned self] in
                if $0?.first?.first == ":" { pushed.insert(job) }
                push(to: queue)
            }
        }
    }

    /// Goes on after the other clients have stopped.
    private func pop(from queue: String) {
        ask(["blpop", prefix + queue, !isStopped && clients.random.chance(permille: 200) ? "0.05" : "0"]) {
            [unowned self] reply in
            if reply == nil { unansweredPops += 1 }
            if let reply, reply.count == 5, !popped.insert(String(reply[4])).inserted, isJudged {
                world.fail(.jobs, "\(reply[4].prefix(16)) was popped twice")
            }
            if isIntact(slot) { pop(from: queue) }
        }
    }

    func checkJobs() {
        guard isJudged, case let lost = pushed.subtracting(popped).count, lost > unansweredPops else { return }
        world.fail(.jobs, "\(lost) jobs are gone, and only \(unansweredPops) pops have no answer")
    }

    // MARK: Hashes

    private func anyHash() -> String { prefix + Self.hashes[Int.random(in: Self.hashes.indices, using: &clients.random)] }

    private func changeHash() {
        guard !isStopped else { return }
        let (key, value) = (anyHash(), String(repeating: "\(token),", count: 5))
        let words: [String]
        switch Int.random(in: 0..<12, using: &clients.random) {
        case 0: words = ["del", key]
        case 1: words = ["pexpire", key, "20"]
        case 2: words = ["rename", key, anyHash()]
        case 3: words = ["copy", key, anyHash(), "replace"]
        case 4:
            let name = database.name(of: Array(key.utf8))
            return clients.send(pause: .milliseconds(200)) {
                _ = $0.take(.set(value: Self.stringValue, ttlMilliseconds: nil), name, .quorum, token: $1)
            } hear: {
                [unowned self] _ in
                ask(["del", key]) { [unowned self] _ in changeHash() }
            }
        default: words = ["hset", key] + (0..<Self.fields).flatMap { ["f\($0)", value] }
        }
        ask(words) { [unowned self] _ in changeHash() }
    }

    private func readHash() {
        guard !isStopped else { return }
        let (key, begin) = (anyHash(), world.now)
        ask(["hvals", key], isWrite: false, at: token % 3 == 0 ? .one : .quorum) { [unowned self] reply in
            // The number of values, their one length, the one value.
            if let reply, reply != ["*0"], reply.first?.hasPrefix("-WRONGTYPE") != true,
                reply.count != 1 + 2 * Self.fields || Set(reply).count != 3, isJudged,
                !clients.rotExcuses(reply, to: [key], of: database, slot, since: begin)
            {
                world.fail(.moment, "a hash was shown as \(Set(reply).sorted())")
            }
            readHash()
        }
    }

    // MARK: Asking

    private func ask(
        _ words: [String], isWrite: Bool = true, at level: Consistency = .quorum, pause: Duration = .milliseconds(200),
        _ hear: @escaping ([Substring]?) -> Void
    ) {
        clients.ask([words], in: database, slot, isWrite: isWrite, at: level, pause: pause, hear)
    }

    // MARK: At rest

    private var isJudged: Bool { world.checks.judge(of: slot) != nil }

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard isStopped, isIntact(slot) else { return nil }
        let waiters = Self.queues.count + 1

        for node in world.nodes where node.isUp {
            // It keeps that node's waiters until the link times out.
            if node.links.values.contains(where: { $0.brokenAt != nil }) {
                return "\(node) has not noticed that a link is broken"
            }
            let table = node.disk.live.tables[slot] ?? [:]
            if node.hasRecords(of: [.garbage], in: slot) { return "\(node) has garbage" }
            if Self.queues.contains(where: { table[database.name(of: Array((prefix + $0).utf8))] != nil }) {
                return "\(node) has a job for which somebody waits"
            }
        }
        let left = world.nodes.reduce(0) { $0 + ($1.process?.service.blockedClients.waiterCount ?? 0) }
        return left == waiters && clients.pendingCount == waiters
            ? nil : "\(left) waiters are known, of \(clients.pendingCount) who wait"
    }
}
