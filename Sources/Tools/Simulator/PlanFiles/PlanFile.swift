import TorcDefects
import TorcModel

/// A plan as text. Unlike a seed, it stays the same when the generator changes.
///
///     # A comment.
///     defect NAME                  the defect with which the plan fails
///     SETTING VALUE                see `PlanSetting`
///     fault TIME FAULT
///     clients COUNT
///     client NUMBER OPERATION
package struct PlanFile: Sendable {
    package struct InvalidLine: Error {
        package let message: String
    }

    package private(set) var plan: Plan
    package private(set) var defect: Defect?

    package init(_ plan: Plan, defect: Defect?) {
        self.plan = plan
        self.defect = defect
    }

    /// The plan that is read has no defect: `plan(with:)` adds one.
    package init(text: String) throws(InvalidLine) {
        plan = Plan(seed: 0, nodes: 3, members: 3, span: .zero, settings: WorldSettings(), steps: [], clients: [])
        for (index, text) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            var line: PlanLine = PlanLine(text.prefix { $0 != "#" })
            guard line.isAtEnd || (try? read(&line)) != nil && line.isAtEnd else {
                throw InvalidLine(message: "line \(index + 1) is not a setting, a fault or a client's operation: \(text)")
            }
        }
    }

    package func plan(with defect: Defect?) -> Plan {
        var changed: Plan = plan
        changed.settings.replication.setDefect(defect?.rawValue)
        return changed
    }

    package var text: String {
        var lines: [String] = ["defect \(defect.planText)"]
        lines += PlanSetting.all.map { "\($0.name) \($0.text(plan))" }
        lines += plan.steps.map { "fault \($0.at.planText) \($0.fault.planText)" }
        lines.append("clients \(plan.clients.count)")
        for (number, operations) in plan.clients.enumerated() { lines += operations.map { "client \(number) \($0.planText)" } }
        return lines.joined(separator: "\n") + "\n"
    }

    private mutating func read(_ line: inout PlanLine) throws {
        switch try line.name() {
        case "defect": defect = try line.read()
        case "fault": plan.steps.append(try Step(at: line.read(), fault: line.read()))
        case "clients": plan.clients = Array(repeating: [], count: Int(try line.parse { UInt8($0) }))
        case "client":
            let number: Int = try line.read()
            guard plan.clients.indices.contains(number) else { throw PlanLine.Malformed() }
            plan.clients[number].append(try line.read())
        case let name:
            guard let setting = PlanSetting.all.first(where: { $0.name == name }) else { throw PlanLine.Malformed() }
            try setting.read(&line, &plan)
        }
    }
}
