import TorcCluster
import TorcProtocol
import TorcUV

/// A client that moves money between accounts in many slots, by MULTI and by script, and audits them.
///
/// Invariant: accounts start empty and may be overdrawn, so their sum is always 0.
final class Teller {
    private enum Task {
        case transfer, audit
        /// With a plain MGET, once all transfers have ended. A ring of mixed releases can do that too.
        case finalAudit
    }

    private static let patience: Duration = .seconds(4)
    private static let accounts: [String] = (0..<24).map { "account\($0)" }
    /// The second account is undeclared. It is read first, so that a node that refuses it has not written anything.
    private static let script: String = """
        redis.call('GET', ARGV[1])
        redis.call('DECRBY', KEYS[1], ARGV[2])
        return redis.call('INCRBY', ARGV[1], ARGV[2])
        """

    private let loop: Loop
    private let workload: Workload
    private var random: Random
    private var line: Line?
    private var timer: Timer?
    private var task: Task = .transfer
    /// The command under way, then those that follow it.
    private var commands: [[String]] = []

    init(_ loop: Loop, _ workload: Workload, seed: UInt64) {
        (self.loop, self.workload, random) = (loop, workload, Random(seed: seed))
        goOn()
    }

    var isIdle: Bool { timer == nil }

    func end() {
        line?.drop()
        timer?.close()
        (line, timer, commands) = (nil, nil, [])
    }

    func auditForTheLastTime() {
        task = .finalAudit
        goOn()
    }

    private func goOn() {
        timer = Timer(loop) { [unowned self] in commands.isEmpty ? begin() : hangUp() }
        timer?.start(after: .zero)
    }

    private func begin() {
        guard let node = workload.node() else { return hangUp() }
        commands = draw()
        line = Line(loop, to: node, speaksRedis: true) { [unowned self] in onEvent($0) }
        timer?.start(after: Self.patience)
    }

    private func draw() -> [[String]] {
        guard task != .finalAudit else { return [["MGET"] + Self.accounts] }
        let (ends, amount): ([String], String) = (
            Self.accounts.shuffled(using: &random), String(Int.random(in: 1...1_000, using: &random))
        )
        let kind: Int = Int.random(in: 0..<3, using: &random)
        task = kind == 0 ? .audit : .transfer
        return switch kind {
        case 0: [["EVAL", "return redis.call('MGET', unpack(KEYS))", String(Self.accounts.count)] + Self.accounts]
        case 1: [["MULTI"], ["DECRBY", ends[0], amount], ["INCRBY", ends[1], amount], ["EXEC"]]
        default: [["EVAL", Self.script, "1", ends[0], ends[1], amount]]
        }
    }

    private func onEvent(_ event: Line.Event) {
        switch event {
        case .connected: sendNext()
        case .reply(let reply): onReply(reply)
        case .lost, .answer: hangUp()
        }
    }

    private func onReply(_ reply: RedisReply) {
        guard let name = commands.first?.first else { return }
        if case .line(let text) = reply, text.hasPrefix("-") {
            if !text.contains("CROSSSLOT"), case .wrong = TalkStep(unexpected: reply, mayHaveWritten: true) {
                workload.fail("\(line?.node.id ?? "a node") answered \(name) with: \(text)")
            }
            return hangUp()
        }
        commands.removeFirst()
        guard commands.isEmpty else { return sendNext() }
        if task == .transfer { workload.noteTransfer() } else { audit(reply) }
        if task == .finalAudit { end() } else { hangUp() }
    }

    private func audit(_ reply: RedisReply) {
        guard case .array(let replies) = reply else { return workload.fail("an audit was answered with: \(reply.excerpt)") }
        let balances: [Int] = replies.compactMap {
            $0 == .line("$-1") ? 0 : $0.bytes.flatMap { Int(String(decoding: $0, as: UTF8.self)) }
        }
        guard balances.count == Self.accounts.count, balances.reduce(0, +) == 0 else {
            return workload.fail("the accounts at \(line?.node.id ?? "a node") do not add up to 0: \(reply.excerpt)")
        }
        if task == .audit { workload.noteAudit() }
    }

    private func sendNext() {
        guard let command = commands.first else { return hangUp() }
        var writer: RESPWriter = RESPWriter(.two)
        writer.bulks(command)
        line?.send(writer.output.bytes)
    }

    private func hangUp() {
        line?.drop()
        (line, commands) = (nil, [])
        timer?.start(after: .milliseconds(Int.random(in: 1...40, using: &random)))
    }
}
