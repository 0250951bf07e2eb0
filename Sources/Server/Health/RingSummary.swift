import TorcAdmin
import TorcCluster
import TorcControl
import TorcModel

/// The first line of STATUS: what has happened, what users notice, and what to do.
struct RingSummary {
    static let shedFigure: String = "requests_shed"
    static let heldFigure: String = "standby_held"
    static let brokenLinksFigure: String = "broken_links"

    /// Without read replicas, which the ring does not depend on.
    private let members: [StatusReport.Node]
    private let redundancy: Redundancy
    private let fullNodes: [NodeID]
    private let observer: NodeID?

    /// - Parameter fullNodes: those that make the ring refuse writes.
    /// - Parameter observer: the node that was asked, if those that it cannot reach may well be serving.
    init(_ nodes: [StatusReport.Node], redundancy: Redundancy, fullNodes: [NodeID], observer: NodeID? = nil) {
        self.observer = observer
        (members, self.redundancy, self.fullNodes) = (nodes.filter { !$0.record.isReader }, redundancy, fullNodes.sorted())
    }

    var text: String { (nodeSentences + serviceSentences + [advice].compactMap(\.self)).joined(separator: " ") }

    private var absent: [StatusReport.Node] { members.filter { $0.status == nil } }

    private var degraded: [(node: NodeID, why: Degradation)] {
        members.compactMap { row in row.degradation.map { (row.record.node, $0) } }
    }

    private func nodes(reporting figure: String) -> [NodeID] {
        members.filter { $0.status?.notes.figures.contains { $0.name == figure && $0.value > 0 } == true }.map(\.record.node)
    }

    private var needsRepair: Bool {
        members.contains { $0.status?.waiting.contains { $0.waitingFor.hasPrefix("an operator") } == true }
    }

    private var nodeSentences: [String] {
        if let observer, !absent.isEmpty { return ["\(observer) cannot reach \(Self.list(absent.map(\.record.node)))."] }
        func sentence(_ state: String, where matches: (StatusReport.Node) -> Bool) -> String? {
            Self.subject(members.filter(matches).map(\.record.node)).map { "\($0) \(state)." }
        }
        let sentences: [String] =
            [
                sentence("down") { $0.status == nil && $0.liveness == .dead },
                sentence("not answering") { $0.status == nil && $0.liveness != .dead },
                sentence("leaving") { $0.status != nil && $0.record.status == .leaving },
                sentence("catching up") { $0.status?.waiting.contains { $0.what == "readiness" } == true },
                Self.subject(nodes(reporting: LeaderRules.drainedFigure)).map { "\($0) drained." },
            ].compactMap(\.self) + degraded.map { "\($0.node) is degraded: \($0.why.cause)." }
        return sentences.isEmpty
            ? [members.count == 1 ? "The only node is up." : "All \(members.count) nodes are up."] : sentences
    }

    private var serviceSentences: [String] {
        let scope: String = absent.isEmpty ? "" : observer.map { " through \($0)" } ?? ""
        guard redundancy.withoutMajority == 0 else {
            return ["\(share(redundancy.withoutMajority, \.withoutMajority)) are unavailable\(scope)."]
        }
        guard !needsRepair else { return ["Some keys are unavailable."] }
        let leaderless: Int = Slot.count - members.reduce(0) { $0 + Int($1.status?.leads ?? 0) }
        // A planned transfer closes a few slots at a time, for milliseconds.
        let isFailingOver: Bool = leaderless > (absent.isEmpty ? Slot.count / 100 : 0)
        var sentences: [String] =
            isFailingOver
            ? [
                "\(share(leaderless, \.leaderless)) \(scope.isEmpty ? "are waiting for a new leader" : "have no leader that it reaches")."
            ]
            : []
        if let full = Self.subject(fullNodes) { sentences.append("\(full) out of space, so writes that add data are refused.") }
        if members.contains(where: { $0.status?.waiting.contains { $0.what.hasPrefix("mending") } == true }) {
            sentences.append("A corrupt copy is being repaired, which may delay some keys.")
        }
        if let overloaded = Self.subject(nodes(reporting: Self.shedFigure)) {
            sentences.append("\(overloaded) overloaded, so some requests are refused.")
        }
        if !nodes(reporting: Self.heldFigure).isEmpty {
            sentences.append("This standby has only a part of a copy or of a change, so reads are refused.")
        }
        if sentences.isEmpty { sentences.append("All keys are served.") }
        // The failure of a relay would count twice.
        guard !absent.isEmpty || nodes(reporting: Self.brokenLinksFigure).isEmpty else {
            return sentences + ["A link between nodes is broken."]
        }
        // Writes are refused already.
        guard fullNodes.isEmpty else { return sentences }
        let isWhole: Bool = absent.isEmpty && degraded.allSatisfy(\.why.acknowledges)
        switch redundancy.failuresTolerated {
        case 0: sentences.append(isWhole ? "One failure stops writes." : "One more failure stops writes.")
        case 1: sentences.append(isWhole ? "Any one node may fail." : "One more node may fail.")
        case let count?: sentences.append("\(isWhole ? "Any" : "Another") \(count) nodes may fail.")
        case nil: break
        }
        return sentences
    }

    private var advice: String? {
        if needsRepair { return "Disks were lost, or copies differ: run torc REPAIR to see what can be done." }
        if let (node, why) = degraded.first { return "Check the \(why.suspects) of \(node)." }
        if !absent.isEmpty { return "Start \(absent.count == 1 ? "it" : "them"), or check the network." }
        if !nodes(reporting: Self.heldFigure).isEmpty { return "Check that torc STANDBY runs." }
        return fullNodes.isEmpty ? nil : "Free some space, or delete keys."
    }

    /// `n1 is`, or `n1 and n2 are`; nil for no node.
    private static func subject(_ nodes: [NodeID]) -> String? {
        nodes.isEmpty ? nil : "\(list(nodes)) \(nodes.count == 1 ? "is" : "are")"
    }

    static func list(_ nodes: [NodeID]) -> String {
        let names: [String] = nodes.count > 4 ? nodes.prefix(3).map(\.text) + ["\(nodes.count - 3) others"] : nodes.map(\.text)
        return ([names.dropLast().joined(separator: ", ")] + names.suffix(1)).filter { !$0.isEmpty }.joined(separator: " and ")
    }

    /// Speaks of slots if the nodes could not count the keys.
    private func share(_ slots: Int, _ affected: (AffectedKeys) -> Int64) -> String {
        let keys: AffectedKeys? = AffectedKeys(members.compactMap(\.status))
        let percent: Int = keys.map { Int(Double(affected($0)) * 100 / Double($0.total)) } ?? slots * 100 / Slot.count
        guard percent < 100, slots < Slot.count else { return "All keys" }
        return "\(percent == 0 ? "Less than 1" : "\(percent)") % of the \(keys == nil ? "slots" : "keys")"
    }
}

extension StatusReport.Node {
    var degradation: Degradation? {
        status?.notes.figures.first { $0.name == Degradation.figure }.flatMap { Degradation(rawValue: $0.value) }
    }
}
