import TorcAdmin
import TorcCluster
import TorcModel
import TorcRedisServer
import TorcUV

extension TorcNode: SentinelHost {
    var isCutOff: Bool { ringNode.isolation != nil }

    var sentinelOutage: String? {
        ringNode.phase == .returning ? "it has not heard its ring since it started" : ringNode.isolation?.reason ?? outage
    }

    func isReachable(_ member: Member) -> Bool { ringNode.replicator.isReachable(member) && isAlive(member.node) }
    func isAvoided(_ member: Member) -> Bool { ringNode.isAvoided(member.node) }
    func targetLeader(of slot: Slot) -> Member? { ringNode.replicator.targets.first(of: slot) }
    func pins(placing slot: Slot) -> [RingSettings.Pin] {
        ringNode.sharedSettings?.pins.filter { $0.slot == slot || ringNode.service.isOneShard } ?? []
    }

    /// The port's connections, silent ones included, take at most `Descriptors.sentinelMax` descriptors.
    func openSentinelPort(_ listeners: [Listener]) {
        guard let number = listeners.first?.address.port else { return }
        let silentMax: Int = max(1, descriptors.sentinelMax / 11)
        let port: SentinelPort = SentinelPort(
            number, of: self, topology: topology, redis: redis, options: options.sentinel, isInsecure: options.insecure,
            clientsMax: descriptors.sentinelMax - silentMax)
        let acceptor: Acceptor = Acceptor(
            loop, listeners, log: log, trust: trust, silentMin: silentMax, clientsToCome: { 0 },
            onPeer: { stream, _, _ in stream.close() },
            onKnown: { [unowned self] in if !port.admit($0, firstBytes: $1, $2) { sentinel?.acceptor.dismiss($0) } })
        sentinel = (port, acceptor)
    }
}
