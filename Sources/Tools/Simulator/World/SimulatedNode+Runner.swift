import TorcBase
import TorcProcedures

extension SimulatedNode {
    func makeRunner() -> CommandRunner {
        let runner: CommandRunner = CommandRunner()
        runner.pieceBytes = 1_000
        guard world.settings.hasLongCommands else { return runner }
        // With these, some of the small commands of every workload use up their share of a turn too.
        var (random, time): (Random, UInt64) = (Random(seed: world.plan.seed &+ UInt64(number), purpose: 41), 0)
        runner.stepsPerLook = 24
        runner.clock = {
            time += UInt64.random(in: 0...600, using: &random)
            return time
        }
        return runner
    }
}
