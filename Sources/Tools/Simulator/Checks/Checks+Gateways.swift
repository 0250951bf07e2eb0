import TorcCluster
import TorcModel

extension Checks {
    /// At rest a gateway knows what the ring's nodes know, everybody has a link to exactly the gateways that run, and nothing is
    /// left of the others.
    /// - Returns: what is not so yet; nil if all is.
    func unsettledGateways(in world: World) -> String? {
        let running: [SimulatedNode] = world.nodes.filter { $0.isUp && !$0.isClone }
        guard !world.gateways.isEmpty, let member = running.first(where: { !$0.isGateway })?.process else { return nil }
        let gateways: [NodeID] = running.filter(\.isGateway).map(\.name).sorted()
        for node in running {
            guard let process = node.process else { continue }
            guard process.linkedGateways == gateways.filter({ $0 != node.name }) else {
                return "\(node) has links to the gateways \(process.linkedGateways), not \(gateways)"
            }
            if let trace = process.tracesOfStrangers.first { return "\(node) still has \(trace)" }
            guard node.isGateway else { continue }
            guard process.phase == .ready, process.ring.digest == member.ring.digest, process.users == member.users,
                process.sharedSettings == member.sharedSettings,
                world.slots.allSatisfy({ process.replicator.configuration(of: $0) == member.replicator.configuration(of: $0) })
            else { return "\(node) is behind what the ring knows" }
        }
        return nil
    }
}
