import TorcBase
import TorcProtocol
import TorcUV

/// A client that moves money between accounts in many slots, by MULTI and by script, and audits them.
///
/// Invariant: accounts start empty and may be overdrawn, so their sum is always 0.
final class Teller {
    private enum Task {
        case transfer, audit
        /// With a plain MGET, once all transfers have ended.
        case finalAudit
    }

    private static let accounts: [String] = (0..<24).map { "account\($0)" }
    /// The second account is undeclared. It is read first, so that a node that refuses it has not written anything.
    private static let script: String = """
        redis.call('GET', ARGV[1])
        redis.call('DECRBY', KEYS[1], ARGV[2])
        return redis.call('INCRBY', ARGV[1], ARGV[2])
        """

    private let workload: Workload
    private var client: CommandClient?
    private var task: Task = .transfer

    init(_ loop: Loop, _ workload: Workload, seed: UInt64) {
        self.workload = workload
        client = CommandClient(
            loop, workload, seed: seed, pauseMilliseconds: 1...40, draw: { [unowned self] in draw(using: &$0) },
            hear: { [unowned self] in onReply($1, to: $0, isLast: $2) })
        client?.start()
    }

    var isIdle: Bool { client?.isRunning != true }
    private var node: String { client?.node ?? "a node" }

    func end() { client?.stop() }

    /// The final audit is not atomic, so it must not meet a transfer that is still under way.
    func finish() { client?.finish() }

    func auditForTheLastTime() {
        task = .finalAudit
        client?.start()
    }

    private func draw(using random: inout Random) -> [[String]] {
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

    private func onReply(_ reply: RedisReply, to name: String, isLast: Bool) -> Bool {
        if case .error(let text) = reply {
            if !text.contains("CROSSSLOT"), case .wrong = TalkStep(unexpected: reply, mayHaveWritten: true) {
                workload.fail("\(node) answered \(name) with: -\(text)")
            }
            return false
        }
        guard isLast else { return true }
        if task == .transfer { workload.noteTransfer() } else { audit(reply) }
        if task == .finalAudit { end() }
        return false
    }

    private func audit(_ reply: RedisReply) {
        guard case .array(let replies) = reply else { return workload.fail("an audit was answered with: \(reply.excerpt)") }
        let balances: [Int] = replies.compactMap {
            $0 == .null ? 0 : $0.bytes.flatMap { Int(String(decoding: $0, as: UTF8.self)) }
        }
        guard balances.count == Self.accounts.count, balances.reduce(0, +) == 0 else {
            return workload.fail("the accounts at \(node) do not add up to 0: \(reply.excerpt)")
        }
        if task == .audit { workload.noteAudit() }
    }
}
