import TorcBase
import TorcProtocol
import TorcUV

/// A client that keeps connecting to a random node, sends a few Redis commands one at a time, hangs up and pauses.
final class CommandClient {
    /// Hears the reply to the command of that name.
    /// - Returns: false to hang up without sending the rest.
    typealias Hearer = (_ name: String, _ reply: RedisReply, _ isLast: Bool) -> Bool

    private static let patience: Duration = .seconds(4)

    private let workload: Workload
    private let loop: Loop
    private let pauseMilliseconds: ClosedRange<Int>
    private let draw: (inout Random) -> [[String]]
    private let hear: Hearer
    private var random: Random
    private var line: Line?
    private var timer: Timer?
    /// The command under way, then those that follow it.
    private var commands: [[String]] = []
    private var isFinishing: Bool = false

    /// - Parameter draw: chooses the commands for one connection.
    init(
        _ loop: Loop, _ workload: Workload, seed: UInt64, pauseMilliseconds: ClosedRange<Int>,
        draw: @escaping (inout Random) -> [[String]], hear: @escaping Hearer
    ) {
        (self.loop, self.workload, self.pauseMilliseconds) = (loop, workload, pauseMilliseconds)
        (self.draw, self.hear, random) = (draw, hear, Random(seed: seed))
    }

    var isRunning: Bool { timer != nil }
    /// The name of the node that it is connected to, for reports.
    var node: String { line?.node.id ?? "a node" }

    func start() {
        isFinishing = false
        timer = Timer(loop) { [unowned self] in commands.isEmpty ? connect() : hangUp() }
        timer?.start(after: .zero)
    }

    func stop() {
        timer.take()?.close()
        hangUp()
    }

    /// Stops once the commands of the present connection are answered, or have timed out.
    func finish() { if commands.isEmpty { stop() } else { isFinishing = true } }

    private func connect() {
        guard let node = workload.node() else { return hangUp() }
        commands = draw(&random)
        line = Line(loop, to: node, speaksRedis: true) { [unowned self] in onEvent($0) }
        timer?.start(after: Self.patience)
    }

    private func onEvent(_ event: Line.Event) {
        switch event {
        case .connected: sendNext()
        case .reply(let reply):
            guard let name = commands.first?.first else { return }
            commands.removeFirst()
            if hear(name, reply, commands.isEmpty) { sendNext() } else { hangUp() }
        case .lost, .answer: hangUp()
        }
    }

    private func sendNext() {
        guard let command = commands.first else { return hangUp() }
        var writer: RESPWriter = RESPWriter(.two)
        writer.bulks(command)
        line?.send(writer.output.bytes)
    }

    private func hangUp() {
        line.take()?.drop()
        commands = []
        if isFinishing { timer.take()?.close() }
        timer?.start(after: .milliseconds(Int.random(in: pauseMilliseconds, using: &random)))
    }
}
