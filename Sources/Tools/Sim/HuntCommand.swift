import Glibc
import Synchronization
import TorcBase
import TorcDefects
import TorcFlags
import TorcModel
import TorcReplication
import TorcSimulator

/// Finds every defect, and records the seeds that do.
enum HuntCommand {
    struct Options {
        var defect: DefectName?
        var jobs: Int?
        var records = false
    }

    private static let program = "\(SimulatorCommand.program) hunt"

    static var flags: FlagSet<Options> {
        FlagSet(
            program: program, summary: "finds each defect, beginning with its seed in \(DefectHunt.recordPath)", operands: nil,
            flags: [
                .value("defect", "NAME", \.defect, .defect, "only this one"),
                .value("jobs", "N", \.jobs, .integer(in: 1...256), "hunts at a time (default: one for each core)"),
                .toggle("record", \.records, "writes the seeds that found them to that file"),
            ])
    }

    static func run(_ options: Options) -> Int32 {
        guard ReplicatorSettings.hasDefects else { return refuse("this build has no defects; build with -Xswiftc -DDEFECTS") }
        guard let record = BlockingFile.text(at: DefectHunt.recordPath) else {
            return refuse("cannot read \(DefectHunt.recordPath); run it in the root of the repository")
        }
        let all: [DefectHunt]
        do { all = try DefectHunt.all(from: record) } catch { return refuse("\(DefectHunt.recordPath): \(error.message)") }
        let hunts = all.filter { options.defect?.name ?? $0.defect.rawValue == $0.defect.rawValue }
        guard !hunts.isEmpty else { return refuse("that defect has a test of its own, and no seed") }
        let found = Mutex<[Defect: UInt64]>([:])
        DefectHunt.run(hunts, jobs: options.jobs ?? Int(sysconf(Int32(_SC_NPROCESSORS_ONLN)))) { hunt, result in
            BlockingWrite.text(hunt.summary(of: result) + "\n", to: STDOUT_FILENO)
            found.withLock { $0[hunt.defect] = result?.seed }
        }
        let seeds = found.withLock { $0 }
        var updated = all
        for index in updated.indices { updated[index].seed = seeds[all[index].defect] ?? all[index].seed }
        if options.records, !BlockingFile.write(DefectHunt.record(of: updated).utf8, to: DefectHunt.recordPath) {
            return refuse("cannot write \(DefectHunt.recordPath)")
        }
        print("\(seeds.count) of \(hunts.count) defects found")
        return seeds.count == hunts.count ? 0 : 1
    }

    private static func refuse(_ reason: String) -> Int32 { SimulatorCommand.fail("\(program): \(reason)") }
}
