import TorcBase
import TorcCluster
import TorcModel

/// Looks that need time to have passed.
extension World {
    private static let farewellPatience = Duration.seconds(8)

    /// Every second.
    func watchWhatIsStuck() {
        schedule(after: StuckWatch.interval) { [unowned self] in
            guard failure == nil else { return }
            if let problem = checks.stuck.look(at: self) { fail(.named, problem) }
            watchWhatIsStuck()
        }
    }

    /// Records how long what is sent now may be under way.
    func noteDelays() {
        let slowness = network.slownessMax
        if now < network.damage.end {
            promptSince = max(promptSince, network.damage.end + settings.latency.upperBound * slowness)
        }
        if slowness > 1 || !network.cloggedWays.isEmpty || nodes.contains(where: \.isPaused) {
            promptSince = max(promptSince, now + settings.latency.upperBound * slowness)
        }
    }

    /// Twenty times a second, between events.
    func sample() {
        noteDelays()
        for (number, slot) in checks.rot.affectedCopies {
            if let replica = nodes[number].process?.replicator.replica(slot) {
                checks.checkTable(of: slot, replica, nodes[number])
            }
        }
        checks.rot.review(in: self)
        for node in nodes {
            guard let replicator = node.process?.replicator else { continue }
            for replica in replicator.configuredReplicas where max(replica.keys, replica.bytes) > Int64.max {
                fail(.table, "\(node) counts less than nothing in shard \(replica.shard)")
            }
        }
    }

    /// Nodes that hear what `node` says just now.
    func reached(by node: SimulatedNode) -> [(node: SimulatedNode, life: Int)] {
        nodes.filter { other in
            guard other !== node, other.isRunning, other.process?.membership != nil, let link = node.links[other.name]
            else { return false }
            return other.links[node.name] === link && link.brokenAt == nil
                && !network.isClogged(from: node.number, to: other.number)
                && !network.isClogged(from: other.number, to: node.number)
                && ![node, other].contains { network.damage.affects($0.number, now: now) }
        }.map { ($0, $0.life) }
    }

    /// `member` has ended and says that it has left: if anybody was in reach, somebody knows.
    func watchFarewell(of member: Member, witnesses: [(node: SimulatedNode, life: Int)]) {
        schedule(after: World.farewellPatience) { [unowned self] in
            let isKnown = nodes.contains { node in
                guard let record = node.process?.ring.record(of: member.node) else { return false }
                return record.status == .gone || record.member != member
            }
            let awake = witnesses.filter { $0.node.life == $0.life && $0.node.isRunning }
            guard !isKnown, !awake.isEmpty else { return }
            fail(.farewell, "\(member.node) has left, and neither \(awake.map(\.node)) nor anybody else knows")
        }
    }
}
