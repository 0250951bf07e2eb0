import Glibc
import TorcBase
import TorcDefects
import TorcFlags
import TorcModel
import TorcSimulator

/// The smallest part of a failing run that still fails.
enum ExplainCommand {
    static var flags: FlagSet<RunOptions> {
        FlagSet(
            program: "\(SimulatorCommand.program) explain",
            summary: "the fewest faults and operations of a failing run that still fail", operands: nil,
            flags: [
                .value("seed", "N", \.seed, .seed, "of the run"),
                .value("nodes", "N", \.nodes, .integer(in: 1...50), "as in that run"),
                .value("gateways", "N", \.gateways, .integer(in: 0...50), "as in that run"),
                .value("time", "TIME", \.time, .duration, "as in that run"),
                .value("faults", "all|none|NAME,…", \.faults, .faults, "as in that run"),
                .value("defect", "NAME", \.defect, .defect, "as in that run"),
                .value(
                    "trials", "N", \.trials, .integer(in: 1...100_000), "runs for each pass over the faults or the operations"),
                .value("save", "FILE", \.savePath, .text, "writes the shrunk plan, for -plan and Tests/Plans"),
                .toggle("trace", \.showsTrace, "shows what happens in what is left"),
            ])
    }

    static func run(_ options: RunOptions) -> Int32 {
        guard let seed = options.seed else {
            return SimulatorCommand.fail("\(SimulatorCommand.program) explain: needs -seed N, the run to explain")
        }
        let shrinker = PlanShrinker(trialsMax: options.trials) { BlockingWrite.text("\r\u{1B}[K\($0)", to: STDERR_FILENO) }
        guard let result = shrinker.shrink(Plan.made(by: options.request(seed: seed))) else {
            print("seed \(seed): every check holds, there is nothing to explain")
            return 0
        }
        BlockingWrite.text("\n", to: STDERR_FILENO)
        if options.showsTrace { World(result.plan, print: { print($0) }).run() }
        show(result)
        let file: PlanFile = PlanFile(result.plan, defect: options.defect.flatMap { Defect(rawValue: $0.name) })
        if let path = options.savePath,
            !BlockingFile.write("# Breaks: \(result.failure.law.rawValue)\n\(file.text)".utf8, to: path)
        {
            return SimulatorCommand.fail(
                "\(SimulatorCommand.program) explain: cannot write \(path); name a file in a writable folder")
        }
        return 1
    }

    private static func show(_ result: PlanShrinker.Result) {
        let plan = result.plan
        print("\(plan.members) of \(plan.nodes) nodes at first, \(plan.settings.replicas) replicas, \(plan.settings.slots) slots")
        print("faults, from the moment on at which the ring is ready:")
        for step in plan.steps { print("  \(step)") }
        for (client, operations) in plan.clients.enumerated() where !operations.isEmpty {
            print("client \(client):")
            for operation in operations { print("  \(operation)") }
        }
        print("FAILED \(result.failure)")
        let minimal = result.isMinimal ? "none of these can be left out" : "the search was given up"
        print("\(result.trials) runs; \(minimal)")
    }
}
