import TorcBase
import TorcClient
import TorcConsole

/// A plan as people read it.
enum PlanTable {
    private static let splitWarning: String =
        "the ring is one shard now, and would split into several: commands on keys of several shards stay atomic, but are slower"

    static func lines(of plan: TorcPlan) -> [String] {
        var lines = [summary(of: plan)]
        if plan.unknownSlots > 0 {
            let whom = plan.silent.isEmpty ? "" : "; no answer from \(plan.silent.joined(separator: ", "))"
            lines.append("\(plan.unknownSlots) slots count as empty: nobody said what they hold\(whom)")
        }
        if plan.splitsRing { lines.append(splitWarning) }
        if let leads = leads(of: plan) { lines.append(leads) }
        if !plan.moves.isEmpty {
            lines += Columns.lines(
                [["FROM", "TO", "SLOTS", "KEYS", "BYTES"]]
                    + plan.moves.map { [$0.from ?? "-", $0.to ?? "-", "\($0.copies)", "\($0.keys)", "\($0.bytes)"] },
                firstNumber: 2)
        }
        return lines
            + Columns.lines(
                [["NODE", "SLOTS", "THEN", "LEADS", "THEN", "KEYS", "THEN", "BYTES", "THEN"]] + plan.nodes.map(row),
                firstNumber: 1)
    }

    /// Of more slots only their number is said.
    private static let slotsMax = 4

    /// The table of nodes has the sums.
    private static func leads(of plan: TorcPlan) -> String? {
        let slots = plan.leaders.flatMap { lead in lead.slots.map { "slot \($0) from \(lead.from) to \(lead.to)" } }
        if slots.isEmpty { return nil }
        return slots.count > slotsMax
            ? "\(slots.count) slots get another leader" : "the lead goes: \(slots.joined(separator: ", "))"
    }

    private static func summary(of plan: TorcPlan) -> String {
        guard plan.copies > 0 else { return "nothing is to be copied" }
        let time = plan.seconds.map { "about \(Amount.seconds($0))" } ?? "as fast as the machines can"
        let copies = plan.copies == 1 ? "1 copy of a slot" : "\(plan.copies) copies of slots"
        return "\(copies), \(plan.keys) \(plan.keys == 1 ? "key" : "keys"), \(Amount.bytes(plan.bytes)), \(time)"
    }

    private static func row(_ node: TorcPlan.Node) -> [String] {
        let pairs = [\TorcPlan.Load.slots, \.leads, \.keys, \.bytes].map { [node.now[keyPath: $0], node.then[keyPath: $0]] }
        return [node.id] + pairs.joined().map { "\($0)" }
    }
}
