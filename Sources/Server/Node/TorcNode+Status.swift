import TorcAdmin
import TorcBase
import TorcCluster
import TorcConnections
import TorcControl
import TorcModel
import TorcWire

extension TorcNode: NodeDesk {
    /// So long an answer about all leaders is given again.
    private static let leadersAgeMax = Duration.milliseconds(100)

    func requestStatus(token: UInt64) {
        guard isInRing(for: token), let ringID = ringNode.ringID else { return }
        notes.refresh()
        ringNode.surveys.requestStatuses { [unowned self] in
            var report = StatusReport(ring: ringID, replicas: ringNode.replicas, nodes: rows($0), redundancy: ringNode.redundancy)
            report.shards = ringNode.replicator.configurations.shards.count
            if ringNode.service.isOneShard { report.leader = configuration(of: Slot(key: []))?.primary.node }
            report.databases = DatabaseReport.all(from: $0.values, ringParameters, clients.layout) {
                configuration(of: $0)?.primary.node
            }
            report.protection = notes.report(at: time)
            summarize(&report)
            report.machineWarning = Machines.warning(
                about: report.nodes, slotCounts: ringNode.slotCountsByMembers, replicas: ringNode.replicas)
            clients.completeStatus(token, text: report.jsonText)
        }
    }

    /// A node that has not answered counts as down, since gossip needs seconds to notice a failure. So does one that cannot sync.
    private func summarize(_ report: inout StatusReport) {
        let silent: Set<NodeID> = Set(report.nodes.filter { $0.status == nil || $0.degradation == .stuckDisk }.map(\.record.node))
        let full: [NodeID] = ringNode.replicator.capacity.nodesOutOfSpace.filter { record(of: $0)?.isReader == false }
        let spared: [NodeID] = report.nodes.filter { $0.degradation != nil }.map(\.record.node).filter(full.contains)
        var redundancy: Redundancy = ringNode.redundancy(without: silent)
        let withSpace: Redundancy = ringNode.redundancy(without: silent.union(spared))
        redundancy.failuresTolerated = withSpace.failuresTolerated
        let refusing: [NodeID] = withSpace.withoutMajority > 0 ? full : full.filter { !spared.contains($0) }
        // A gateway does not gossip, so it cannot tell a dead node from a broken link either.
        let isViewLimited: Bool = ringNode.isolation != nil || options.role == .gateway
        report.summary =
            RingSummary(report.nodes, redundancy: redundancy, fullNodes: refusing, observer: isViewLimited ? ownID : nil).text
        report.redundancy.failuresTolerated = redundancy.failuresTolerated
        if let claim = ringNode.isolation?.claim {
            report.summary =
                "\(ownID) serves no keys: it has founded a ring of its own, but \(claim.text). Either \(claim.advice)."
        }
    }

    private func rows(_ statuses: [NodeID: NodeStatus]) -> [StatusReport.Node] {
        nodes.map { record in
            StatusReport.Node(
                record: record, liveness: liveness(of: record.node),
                targets: UInt32(ringNode.replicator.targets.placesHeld(by: record.node)), status: statuses[record.node])
        }
    }

    private func liveness(of node: NodeID) -> Liveness { ringNode.liveness(of: node) ?? .dead }

    func requestSlotOfDrawnNode(token: UInt64) {
        guard isInRing(for: token) else { return }
        // Where clients are told to go elsewhere themselves, this node draws from its own.
        ringNode.keys.drawSlot(isOwn: redis.redirects) { [unowned self] in
            clients.complete(token, with: .answer(.count(UInt64($0?.index ?? Slot.count))), servedBy: identity.node)
        }
    }

    /// From what this node knows itself: no other is asked.
    func requestLeaders(of slot: Slot?, token: UInt64) {
        guard isInRing(for: token), let ringID = ringNode.ringID else { return }
        let now = now
        if slot == nil, let latest = latestLeaders, now < latest.madeAt + TorcNode.leadersAgeMax {
            return clients.completeStatus(token, text: latest.text)
        }
        let table = slot.map { SlotLeaders(self, of: CollectionOfOne($0)) } ?? SlotLeaders(self)
        let ranges = Dictionary(grouping: table.ranges, by: \.primary)
        let nodes = nodes.filter { slot == nil || ranges[$0.member] != nil }.map { record in
            LeaderReport.Node(record: record, liveness: liveness(of: record.node), slots: ranges[record.member] ?? [])
        }
        let text = LeaderReport(ring: ringID, nodes: nodes, isCutOff: ringNode.isolation != nil, layout: ringNode.layout).jsonText
        if slot == nil { latestLeaders = (text, now) }
        clients.completeStatus(token, text: text)
    }

    /// Where it is in none, that is the answer.
    private func isInRing(for token: UInt64) -> Bool {
        _ = now
        if ringNode.ringID != nil, ringNode.isInRing { return true }
        clients.complete(token, with: .unavailable("this node is in no ring yet"), servedBy: identity.node)
        return false
    }

    private func requestPlan(of change: RingChange, token: UInt64) {
        guard isInRing(for: token) else { return }
        // It takes a processor for a while, and asks every node: one at a time, however many want to know.
        guard !isPlanning else {
            return clients.complete(token, with: .busy("this node computes another plan"), servedBy: identity.node)
        }
        isPlanning = true
        ringNode.dryRun.plan(of: change) { [unowned self] in
            isPlanning = false
            switch $0 {
            case .success(let plan): clients.completeStatus(token, text: plan.jsonText)
            case .failure(let refusal): clients.complete(token, with: .refused(refusal.reason))
            }
        }
    }

    private func requestDeparture(of node: NodeID, token: UInt64) {
        guard isInRing(for: token) else { return }
        guard let report = ringNode.departure(of: node) else {
            return clients.complete(token, with: .refused("there is no node \(node) in this ring"))
        }
        clients.completeStatus(token, text: report.jsonText)
    }

    private func purge(token: UInt64) {
        guard isInRing(for: token) else { return }
        ringNode.purge { [unowned self] in clients.completeStatus(token, text: $0.jsonText) }
    }

    func administer(_ text: String, token: UInt64) {
        _ = now
        do { perform(try AdminOperation.read(text), token: token) } catch {
            clients.complete(token, with: .refused(error.reason))
        }
    }

    func perform(_ operation: AdminOperation, token: UInt64) {
        _ = now
        switch operation {
        case .plan(let change): requestPlan(of: change, token: token)
        case .departure(let node): requestDeparture(of: node, token: token)
        case .purge: purge(token: token)
        case .inspect(let id): inspect(id, token: token)
        case .secret(let id, let order): secretDesk.perform(order, at: id, token: token)
        default:
            log.unrecorded.info("an operator asks: \(operation.command)")
            ringNode.perform(operation, token: token) { [unowned self] in redis.onStored($0) }
        }
    }
}
