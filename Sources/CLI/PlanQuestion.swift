import TorcAdmin
import TorcConsole
import TorcFlags
import TorcModel

/// What PLAN is asked for, behind its name.
struct PlanQuestion: Equatable {
    var joining = ""
    var leaving = ""
    var weight = 1
    var zone = ""

    private static var flags: FlagSet<PlanQuestion> {
        FlagSet(
            program: "torc PLAN", summary: "what would move in the ring", operands: nil,
            flags: [
                .value("join", "ID", \.joining, .text, "a new node"),
                .value("weight", "N", \.weight, .integer(in: 1...Int(RingRecord.weightMax)), "its weight"),
                .value("zone", "NAME", \.zone, .text, "its zone"),
                .value("leave", "ID", \.leaving, .text, "a node that leaves"),
            ])
    }

    /// - Returns: nil where the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> RingChange? {
        let question: PlanQuestion
        do throws(FlagError) {
            let arguments = ["PLAN"] + words.map { String(decoding: $0, as: UTF8.self) }
            guard case .run(let asked, _) = try flags.parse(arguments, into: PlanQuestion()) else { return nil }
            question = asked
        } catch {
            throw UsageError("usage: \(RingChange.usage): \(error)")
        }
        return try question.change()
    }

    private func change() throws(UsageError) -> RingChange {
        switch (joining.isEmpty, leaving.isEmpty) {
        case (true, true) where weight == 1 && zone.isEmpty: return .none
        case (false, true): return .join(try Self.node(joining), weight: weight, zone: zone)
        case (true, false) where weight == 1 && zone.isEmpty: return .leave(try Self.node(leaving))
        default: throw UsageError("usage: \(RingChange.usage)")
        }
    }

    static func node(_ name: String) throws(UsageError) -> NodeID {
        guard let node = NodeID(name) else {
            throw UsageError("\(name) is no name of a node: 1 to 64 letters, digits, \".\", \"_\" and \"-\"")
        }
        return node
    }
}
