import TorcAdmin
import TorcModel
import TorcRedis

/// The ring in Sentinel's terms. A name's master is the leader of its slot, which a majority has decided, so all nodes name the same.
/// Its replicas are the slot's other members, which are also what WAIT counts.
///
/// Invariant: a read-only port that the system chose is named only after this node has connected to it. No operator has opened
/// such a port in a firewall, and clients that fall back to the master when there is no replica would hang on a blocked one.
package final class SentinelTopology {
    private typealias Instance = SentinelView.Instance

    private unowned let node: any SentinelHost
    private let names: [SentinelName]
    private let downAfter: Duration
    private let book: ClientAddressBook = ClientAddressBook()
    private var probes: [NodeID: PortProbe] = [:]
    /// False if the node has neither a Sentinel port nor a read-only port. It then goes by the addresses that nodes use.
    private let asksForAddresses: Bool

    package init(of node: any SentinelHost, names: [SentinelName], downAfter: Duration) {
        (self.node, self.names, self.downAfter) = (node, names, downAfter)
        asksForAddresses = node.clientAddresses.sentinel != nil || node.clientAddresses.readOnly != nil
    }

    package func onTick() {
        guard asksForAddresses else { return }
        book.onTick(node, now: node.now)
        for name in names {
            for member in node.configuration(of: name.slot)?.members ?? [] where node.isReachable(member) { probe(member) }
        }
    }

    func view(port: UInt16) -> SentinelView {
        var view: SentinelView = SentinelView(
            id: node.member.clusterID, port: port, names: names,
            downAfterMilliseconds: downAfter.wholeMilliseconds)
        view.others = node.nodes.filter { $0.node != node.member.node }.compactMap { instance($0.member, at: \.sentinel) }
        view.outage = node.sentinelOutage
        if view.outage == nil { view.masters = view.names.compactMap(master) }
        return view
    }

    /// For INFO and ROLE. Of several names, the first counts under which Sentinel clients are sent to that port.
    package func role(asReplica: Bool) -> ReplicationRole {
        let slots: [Configuration] = names.compactMap { node.configuration(of: $0.slot) }
        let own: Configuration? = slots.first {
            $0.members.contains(node.member) && (actingMaster(of: $0) != node.member) == asReplica
        }
        // A balancer takes every node that says master.
        let isAvoided: Bool = !asReplica && node.isAvoided(node.member) && !slots.map(actingMaster).contains(node.member)
        guard node.outage == nil, !isAvoided else { return .disconnected }
        guard let slot = own ?? slots.first else { return asReplica ? .disconnected : .master(replicas: []) }
        let master: Member = actingMaster(of: slot)
        if asReplica { return dataAddress(of: master).map { .replica(of: $0, id: master.clusterID) } ?? .disconnected }
        // A member without a read-only port serves reads on its data port. This node's own is the master here.
        return .master(
            replicas: slot.members.filter { $0 != master && node.isReachable($0) }.compactMap {
                replica($0, in: slot)?.address ?? dataAddress(of: $0 == node.member ? master : $0)
            })
    }

    private func master(_ name: SentinelName) -> SentinelView.Master? {
        guard let slot = node.configuration(of: name.slot), var leader = instance(slot.primary, at: \.data) else { return nil }
        let acting: Member = actingMaster(of: slot)
        if acting != slot.primary { leader = Instance(id: leader.id, address: leader.address, isDown: true) }
        var master: SentinelView.Master = SentinelView.Master(
            name: name.name, leader, epoch: slot.epoch, quorum: slot.majority,
            reachable: slot.members.count(where: node.isReachable))
        if acting != slot.primary { master.successor = instance(acting, at: \.data) }
        master.replicas = slot.members.filter { $0 != acting }.compactMap { replica($0, in: slot) }
        return master
    }

    /// The leader, or while that is down or avoided the member that will take over.
    private func actingMaster(of slot: Configuration) -> Member {
        let reachable: [Member] = slot.members.filter(node.isReachable)
        return reachable.count >= slot.majority ? reachable.first { !node.isAvoided($0) } ?? reachable[0] : slot.primary
    }

    private func replica(_ member: Member, in slot: Configuration) -> Instance? {
        guard let address = openReadOnlyPort(of: member) else { return nil }
        var isDown: Bool = !node.isReachable(member) || node.isAvoided(member)
        if addresses(of: member)?.isReadOnlyAutomatic == true {
            if member == node.member {
                // A connection to itself passes no firewall, so the node goes by what it finds at the others.
                guard slot.members.contains(where: { $0 != member && openReadOnlyPort(of: $0) != nil }) else { return nil }
            } else if node.record(of: member.node).map(book.isCurrent) != true {
                isDown = true
            }
        }
        return Instance(id: member.clusterID, address: address, isDown: isDown)
    }

    private func openReadOnlyPort(of member: Member) -> NodeAddress? {
        guard let addresses = addresses(of: member) else { return nil }
        let hasConnected: Bool = probes[member.node].map { $0.hasConnected && $0.address == addresses.readOnly } ?? false
        return hasConnected || !addresses.isReadOnlyAutomatic ? addresses.readOnly : nil
    }

    private func probe(_ member: Member) {
        guard let addresses = addresses(of: member), addresses.isReadOnlyAutomatic, let address = addresses.readOnly else {
            return
        }
        if probes[member.node]?.address != address {
            probes[member.node] = PortProbe(address, on: node.loop) { [log = node.log] in
                log.warning(
                    "\(member.node) is not listed as a replica, since its read-only port \(address) cannot be reached: "
                        + "give it an open port with -readonly-port")
            }
        }
        probes[member.node]?.advance(node.book)
    }

    private func addresses(of member: Member) -> ClientAddresses? {
        member.node == node.member.node
            ? node.clientAddresses : node.record(of: member.node).flatMap { book.addresses(of: $0) }
    }

    private func dataAddress(of member: Member) -> NodeAddress? {
        addresses(of: member)?.data ?? node.record(of: member.node)?.address
    }

    private func instance(_ member: Member, at port: (ClientAddresses) -> NodeAddress?) -> Instance? {
        addresses(of: member).flatMap(port).map { Instance(id: member.clusterID, address: $0, isDown: !node.isReachable(member)) }
    }

    /// Pins the slot to another of its members, which then gets the lead in a planned change.
    func moveLead(of slot: Slot, _ take: @escaping (RedisFault?) -> Void) {
        let members: [Member] = node.configuration(of: slot)?.members ?? []
        if let wanted = node.targetLeader(of: slot), wanted != members.first, node.isReachable(wanted) {
            return take(RedisFault("INPROG Failover already in progress"))
        }
        guard let next = members.dropFirst().first(where: { node.isReachable($0) && !node.isAvoided($0) })?.node else {
            return take(RedisFault("NOGOODSLAVE No suitable replica to promote"))
        }
        // An operator's pin of several nodes keeps them all.
        let pins: [RingSettings.Pin] = node.pins(placing: slot)
        let pinned: [NodeID] = pins.first?.nodes ?? []
        let others: [NodeID] = pinned.count > 1 ? pinned.filter { $0 != next } : []
        // All pins change together, since pins that differ would split the ring.
        let slots: [Slot] = pins.isEmpty ? [slot] : pins.map(\.slot)
        node.change(SettingsChange(all: slots.map { .pin(RingSettings.Pin(slot: $0, nodes: [next] + others)) })) { answer in
            switch answer {
            case .done, .told: take(nil)
            case .refused(let reason), .unknown(let reason): take(RedisFault("ERR \(reason)"))
            }
        }
    }
}
