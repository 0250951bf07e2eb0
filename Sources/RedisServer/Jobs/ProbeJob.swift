import TorcEngine
import TorcModel
import TorcProcedures
import TorcRequests
import TorcServing
import TorcUV

/// Runs a script of database 0 that declares no key. It starts on this node, and restarts in the slot of the first key that it
/// uses. If it computes for long before that, it continues in time slices without holding a slot.
final class ProbeJob: RedisJob {
    /// Each has a thread and an interpreter.
    private static let runningMax: Int = 16

    private let prepared: PreparedProcedure
    private var timer: Timer?
    private var run: SlicedRun<CommandRunner.Probe>?
    /// When it used up its share of a turn; nil if it has not.
    private var longSince: ContinuousClock.Instant?
    private var isKilled: Bool = false

    init(_ prepared: PreparedProcedure) { self.prepared = prepared }

    func begin(_ conversation: RedisConversation) {
        if let result = step(conversation) { return end(with: result, conversation) }
        timer =
            timer
            ?? Timer(conversation.clients.loop) { [weak self, weak conversation] in
                if let conversation { self?.begin(conversation) }
            }
        timer?.start(after: .milliseconds(1))
    }

    private func step(_ conversation: RedisConversation) -> CommandRunner.Probe? {
        let redis: RedisNode = conversation.redis
        guard let longSince else {
            guard !redis.isTurnLong() else { return nil }
            let result: CommandRunner.Probe = redis.runner.probe(
                prepared.procedure, at: conversation.now, seed: .random(in: 0 ... .max))
            guard case .overran = result else { return result }
            longSince = .now
            redis.longProbes.add(self)
            return nil
        }
        if isKilled { return .answered(.refused(.killed)) }
        let limit: Duration = redis.ring?.scriptTimeLimit ?? .seconds(60)
        if longSince.duration(to: .now) > limit { return .answered(.refused(.procedureTooSlow)) }
        if run == nil, redis.longProbes.all.count(where: { $0.run != nil }) < Self.runningMax {
            start(redis, at: conversation.now)
        }
        guard case .finished(let result) = run?.advance(by: .time(.microseconds(200))) else { return nil }
        return result
    }

    private func start(_ redis: RedisNode, at now: Timestamp) {
        let (gate, procedure): (Gate, Procedure) = (Gate(), prepared.procedure)
        let runner: CommandRunner = CommandRunner(like: redis.runner, behind: gate)
        run = SlicedRun(behind: gate) { runner.probe(procedure, at: now, seed: .random(in: 0 ... .max)) }
    }

    private func end(with result: CommandRunner.Probe, _ conversation: RedisConversation) {
        cancel()
        conversation.end {
            switch result {
            case .answered(let outcome): conversation.say(conversation.reply(to: prepared, outcome))
            case .needs(let slot): conversation.submit(prepared, to: slot)
            case .overran: conversation.say(conversation.reply(to: prepared, .refused(.procedureTooSlow)))
            }
        }
    }

    /// SCRIPT KILL.
    /// - Returns: whether it was running.
    func kill() -> Bool {
        guard let longSince, longSince.duration(to: .now) >= ServingSettings.killableAfter else { return false }
        isKilled = true
        return true
    }

    func cancel() {
        timer?.close()
        (timer, run, longSince) = (nil, nil, nil)
    }
}

/// The probes of a node that go on in slices.
struct LongProbes {
    private struct Item { weak var job: ProbeJob? }

    private var items: [Item] = []

    var all: [ProbeJob] { items.compactMap(\.job) }

    mutating func add(_ job: ProbeJob) { items = items.filter { $0.job != nil } + [Item(job: job)] }
}
