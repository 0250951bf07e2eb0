import TorcAdmin
import TorcBase
import TorcInterface
import TorcModel
import TorcWire

/// REPAIR: reports the slots that cannot recover by themselves, and forces a new configuration once the operator accepts the loss.
///
/// Invariant: nothing is forced until every node of the ring has answered with the same configurations, since the repair would
/// override a later one. An absent node must return first, or be forgotten.
package final class RepairOperation {
    /// What the nodes have answered.
    private struct Survey {
        let mode: RepairWord
        let silent: [NodeID]
        let reports: [NodeID: RepairReport]
    }

    private static let timeout: Duration = .seconds(2)
    private static let shownMax = 20

    private var inquiries: Inquiries<RepairReport> = Inquiries()
    private unowned let local: any LocalNode
    private let ownMember: Member
    private let directory: any SlotDirectory

    package init(_ local: any LocalNode, member: Member, directory: any SlotDirectory) {
        (self.local, ownMember, self.directory) = (local, member, directory)
    }

    func begin(_ mode: RepairWord, _ completion: @escaping (AdministrationAnswer) -> Void) {
        let others: [NodeID] = local.ring.records.filter { $0.status != .gone && $0.node != local.me }.map(\.node)
        let own: RepairReport = directory.repairReport()
        let number: UInt64 = inquiries.begin(awaiting: others, now: local.now, waitMax: Self.timeout) { [unowned self] in
            var reports: [NodeID: RepairReport] = $0
            reports[local.me] = own
            completion(answer(to: Survey(mode: mode, silent: others.filter { reports[$0] == nil }, reports: reports)))
        }
        for node in others { local.send(.repairQuery(number: number), to: node) }
        if others.isEmpty { completeFinished() }
    }

    package func onReport(_ report: RepairReport, from node: NodeID, number: UInt64) {
        inquiries.onAnswer(report, from: node, number: number)
        completeFinished()
    }

    /// Runs on every tick and after each report.
    package func completeFinished() {
        inquiries.expire(now: local.now) { _ in false }
        for complete in inquiries.removeFinished() { complete() }
    }

    private func answer(to survey: Survey) -> AdministrationAnswer {
        let stuckSlots = stuckSlots(survey)
        guard !stuckSlots.isEmpty else {
            return .done("no slot of the nodes that answered has lost its majority" + silence(of: survey.silent))
        }
        let text = Self.shortened(stuckSlots.map(\.summary))
        guard survey.mode != .ask else { return .done(([text] + advice(stuckSlots, survey)).joined(separator: "\n")) }
        if let obstacle = obstacle(survey) { return .refused(obstacle) }
        let orders = stuckSlots.compactMap { stuck in
            stuck.order(survey.mode, fallback: directory.preferredLeader(of: stuck.item.slot) ?? ownMember)
        }
        guard !orders.isEmpty else {
            return .refused((["nothing was done:", text] + advice(stuckSlots, survey)).joined(separator: "\n"))
        }
        for node in local.linkedNodes { local.send(.repair(orders), to: node) }
        directory.repair(orders)
        let repaired: Int = orders.reduce(0) { $0 + (directory.configuration(of: $1.item.slot)?.slots.count ?? 0) }
        local.note(.warning("an operator has \(repaired) slots repaired: \(survey.mode)"))
        let rest = stuckSlots.reduce(0) { $0 + $1.slotCount } - repaired
        let stays = rest == 0 ? "" : "; \(rest) slots stay as they are, REPAIR says why"
        return .done("\(text)\n\(repaired) slots begin anew from these copies\(stays); STATUS shows what still waits")
    }

    /// All slots that are stuck, according to all reports.
    private func stuckSlots(_ survey: Survey) -> [StuckSlot] {
        var copies: [SlotEpoch: [(node: Member, copy: SlotCopy)]] = [:]
        for item in directory.slotsWithoutMajority { copies[item] = [] }
        for node in survey.reports.keys.sorted() {
            guard let member = node == local.me ? ownMember : local.ring.record(of: node)?.member else { continue }
            for copy in survey.reports[node]?.copies ?? [] { copies[copy.item, default: []].append((member, copy)) }
        }
        let items = copies.keys.sorted { ($0.slot, $0.epoch) < ($1.slot, $1.epoch) }
        return items.compactMap { item in
            guard let configuration = directory.configuration(of: item.slot), configuration.epoch == item.epoch else {
                return nil
            }
            let lost = configuration.members.filter(local.isLost)
            return StuckSlot(item: item, configuration: configuration, lost: lost, copies: copies[item] ?? [])
        }
    }

    private static func shortened(_ lines: [String]) -> String {
        let text = lines.prefix(shownMax).joined(separator: "\n")
        return lines.count > shownMax ? text + "\nand \(lines.count - shownMax)  shards more" : text
    }

    private func silence(of awaited: [NodeID]) -> String {
        awaited.isEmpty ? "" : "; no answer from \(awaited.map(\.text).joined(separator: ", "))"
    }

    /// The operator's options, and the data that each one loses.
    private func advice(_ stuckSlots: [StuckSlot], _ survey: Survey) -> [String] {
        var lines: [String] = []
        let lost = stuckSlots.filter { $0.kind == .majorityLost }
        if lost.contains(where: \.hasCompleteCopy) {
            lines.append(
                "REPAIR -accept-loss begins these slots anew from the most advanced of these copies. What only lost "
                    + "members had is lost for ever, acknowledged writes included; they can never count again")
        }
        let incomplete = lost.reduce(0) { $0 + ($1.hasCompleteCopy ? 0 : $1.slotCount) }
        if incomplete > 0 {
            lines.append(
                "\(incomplete) of them have no complete copy left: REPAIR -accept-incomplete begins them anew from the "
                    + "most advanced of what is left, as it is, or empty. It lacks writes that were acknowledged, and may be "
                    + "a mixture of states")
        }
        if stuckSlots.contains(where: { $0.kind == .differs }) {
            lines.append(
                "Where copies differ they are counted anew first, which may settle it. Else REPAIR -take NODE makes all "
                    + "others equal to the copy of that node, and whatever only they had is lost")
        }
        if let obstacle = obstacle(survey) { lines.append("Not yet: \(obstacle)") }
        return lines
    }

    private func obstacle(_ survey: Survey) -> String? {
        guard survey.silent.isEmpty else {
            let silent = survey.silent.map(\.text).joined(separator: ", ")
            return "no answer from \(silent), which may know more: start it again, or forget it"
        }
        let digest = survey.reports[local.me]?.digest
        let differing = survey.reports.keys.sorted().filter { survey.reports[$0]?.digest != digest }
        guard differing.isEmpty else { return "slots are changing hands; try again in a second" }
        return nil
    }
}
