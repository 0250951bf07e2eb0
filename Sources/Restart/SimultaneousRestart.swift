import Glibc
import TorcClient
import TorcConsole

/// RESTART -all: runs the operator's command for all nodes side by side, and watches the ring meanwhile.
///
/// Invariant: it succeeds only if every command has succeeded, and one status shows each of their nodes ready with a new start time,
/// all other nodes that ran before, and a leader for every slot.
struct SimultaneousRestart {
    private static let pollMilliseconds: Int32 = 100

    private let plan: RestartPlan
    private let surveyor: RingSurveyor
    private let output: RestartOutput
    private var processes: [RestartProcess] = []
    /// The nodes that have been seen with a new start time.
    private var restarted: Set<String> = []

    init(_ plan: RestartPlan, surveyor: RingSurveyor, output: RestartOutput) {
        (self.plan, self.surveyor, self.output) = (plan, surveyor, output)
    }

    /// A command that outlasts `timeout` is left running, since it may be in the middle of an installation.
    mutating func run(_ command: String, timeout: Duration) throws(CLIError) {
        let end: ContinuousClock.Instant = .now + timeout
        var meter: PauseMeter = PauseMeter(startingAt: .now)
        for node in plan.nodes { output.event("restarting", of: node.id) }
        processes = plan.nodes.map { RestartProcess(command, for: $0, readsInput: false) }
        while true {
            for index in processes.indices { processes[index].checkForExit() }
            let askedAt: ContinuousClock.Instant = .now
            let survey: RingSurvey = surveyor.survey(asking: plan.before.running)
            if survey.views.contains(where: \.servesAllSlots) { meter.noteServing(askedAt: askedAt, answeredAt: .now) }
            reportRestarts(in: survey)
            switch RestartVerdict(plan, commands: processes.map(\.state), survey) {
            case .succeeded(let status):
                output.pause(meter.longestPause)
                return output.summary(of: status)
            case .failed(let reason): throw CLIError(message: reason, code: .keyNotFound)
            case .pending(let reason):
                guard ContinuousClock.now < end else { throw CLIError(message: "timed out: \(reason)", code: .keyNotFound) }
            }
            poll(nil, 0, Self.pollMilliseconds)
        }
    }

    private mutating func reportRestarts(in survey: RingSurvey) {
        for node in plan.nodes where survey.obstacle(afterRestarting: node) == nil && restarted.insert(node.id).inserted {
            output.event("restarted", of: node.id)
        }
    }
}
