import TorcHistory
import TorcProtocol
import TorcUV

/// One client: one operation after the other, at one node as long as it answers.
final class Session {
    /// Longer than a node takes to say that it cannot (2 s).
    private static let patience = Duration.seconds(4)

    let number: Int
    private let workload: Workload
    private let loop: Loop
    private var line: Line?
    private var pending: Pending?
    /// Nil: it speaks JSON.
    private var talk: (any RedisTalk)?
    private var isAsking = false
    /// True if the client discards the answer to its latest request, so that it resends even to a ring that answers at once.
    private var losesAnswer: Bool = false
    /// Refusals of the present node, one after the other.
    private var refusals = 0
    private var timer: Timer?

    init(_ number: Int, _ workload: Workload, _ loop: Loop) {
        self.number = number
        self.workload = workload
        self.loop = loop
        talk = workload.role(of: number).talk(client: number)
        timer = Timer(loop) { [unowned self] in onTimer() }
    }

    var isIdle: Bool { pending == nil }

    /// Goes on, where it waits for nothing.
    func goOn() {
        guard !isAsking, timer?.isStarted != true else { return }
        if pending == nil { pending = workload.next(for: number) }
        guard let pending else { return }
        guard let line, line.isConnected, line.node.canBeAsked else { return connect() }
        send(pending, on: line)
    }

    func end() {
        line?.drop()
        line = nil
        timer?.close()
        timer = nil
    }

    private func connect() {
        line?.drop()
        line = nil
        refusals = 0
        guard let node = workload.node() else { return wait(.milliseconds(50)) }
        talk?.onNewConnection()
        line = Line(loop, to: node, speaksRedis: talk != nil) { [unowned self] in hear($0) }
        isAsking = true
        timer?.start(after: Session.patience)
    }

    private func send(_ pending: Pending, on line: Line) {
        isAsking = true
        if pending.operation == nil { self.pending = workload.begin(pending, client: number, at: line.node) }
        line.send(talk?.begin(pending.call, key: pending.key) ?? pending.bytes)
        let hangUpDelay: Duration? = workload.hangsUp(on: pending)
        losesAnswer = hangUpDelay != nil
        timer?.start(after: hangUpDelay ?? Session.patience)
    }

    private func hear(_ event: Line.Event) {
        isAsking = false
        timer?.stop()
        switch event {
        case .connected: goOn()
        case .lost(let reason):
            line = nil
            lose(reason)
        case .answer where losesAnswer: hangUp()
        case .answer(let answer): if let pending { take(Wire.meaning(of: answer, to: pending.call)) }
        case .reply(let reply): take(reply)
        }
    }

    private func take(_ reply: RedisReply) {
        guard let pending, let line, let step = talk?.onReply(reply) else { return }
        switch step {
        case .send(let command):
            isAsking = true
            line.send(command)
            timer?.start(after: Session.patience)
        case .end(let meaning):
            if case .result = meaning { workload.noteRedisResult(client: number) }
            take(meaning)
        case .wrong(let said):
            take(.unknown("a wrong reply"))
            workload.fail("\(line.node.id) answered an operation on \(pending.key) with: \(said)")
        }
    }

    private func take(_ meaning: Wire.Meaning) {
        guard let pending, let line else { return }
        switch meaning {
        case .result(let result):
            refusals = 0
            workload.finish(pending, with: result, at: line.node)
            self.pending = nil
        case .refused(let reason):
            refusals += 1
            self.pending = workload.onRefusal(pending, reason, at: line.node)
        case .nothingDone(let reason): self.pending = workload.onNothingDone(pending, reason)
        case .unknown(let reason):
            refusals += 1
            self.pending = workload.onNoAnswer(pending, reason, at: line.node)
        }
        if refusals > 1 || workload.wantsChange() { leaveNode() }
        wait(workload.pause(afterRefusal: refusals > 0))
    }

    /// No answer came.
    private func lose(_ reason: String) {
        if let pending { self.pending = workload.onNoAnswer(pending, reason, at: nil) }
        wait(.milliseconds(20))
    }

    private func leaveNode() {
        line?.drop()
        line = nil
    }

    private func wait(_ span: Duration) { timer?.start(after: span) }

    private func hangUp() {
        isAsking = false
        leaveNode()
        lose("no answer in time")
    }

    private func onTimer() { isAsking ? hangUp() : goOn() }
}
