import TorcConsole
import TorcFlags

/// What STATUS is asked for, behind its name.
struct StatusQuestion: Equatable {
    /// What to wait for.
    enum Goal: String, Equatable, CaseIterable, Sendable { case settled }

    /// Everything that waits, a line each.
    var showsDetails = false
    var goal: Goal?
    /// How many nodes are to be in the ring, readers included, before it may be at rest.
    var nodesMin = 1
    var timeout = Duration.seconds(300)

    private static var flags: FlagSet<StatusQuestion> {
        FlagSet(
            program: "torc STATUS", summary: "how the ring is", operands: nil,
            flags: [
                .toggle("details", \.showsDetails, "everything that waits, a line each"),
                .value("wait", "settled", \.goal, .name, "waits until every node is there and has all that it should have"),
                .value("nodes", "N", \.nodesMin, .integer(in: 1...100_000), "how many nodes -wait wants in the ring at least"),
                .value("timeout", "TIME", \.timeout, .duration, "how long -wait waits"),
            ])
    }

    /// - Returns: nil where the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> StatusQuestion? {
        do throws(FlagError) {
            let arguments = ["STATUS"] + words.map { String(decoding: $0, as: UTF8.self) }
            switch try flags.parse(arguments, into: StatusQuestion()) {
            case .help, .version: return nil
            case .run(let question, _): return question
            }
        } catch {
            throw UsageError("usage: STATUS [-details] [-wait settled [-nodes N] [-timeout TIME]]: \(error)")
        }
    }
}
