import TorcConnections
import TorcCrypto
import TorcModel
import TorcProtocol
import TorcRedis
import TorcUV

/// The port on which a node answers as a Sentinel, with its own rules for logins and TLS.
package final class SentinelPort {
    private unowned let node: any SentinelHost
    private let number: UInt16
    private let topology: SentinelTopology
    private let redis: RedisNode
    private let options: SentinelOptions
    private let isInsecure: Bool
    let clientsMax: Int
    private(set) lazy var commands: SentinelPortCommands = SentinelPortCommands(
        of: self, redis, hasPassword: options.password != nil)
    private(set) var connections: [Int64: SentinelConnection] = [:]
    private(set) var admittedCount: Int64 = 0
    private var events: SentinelEvents = SentinelEvents()

    package init(
        _ number: UInt16, of node: any SentinelHost, topology: SentinelTopology, redis: RedisNode, options: SentinelOptions,
        isInsecure: Bool, clientsMax: Int
    ) {
        (self.number, self.node, self.topology, self.redis) = (number, node, topology, redis)
        (self.options, self.isInsecure, self.clientsMax) = (options, isInsecure, clientsMax)
    }

    func view() -> SentinelView { topology.view(port: number) }

    package func onTick() {
        commands.onTick()
        let (view, time): (SentinelView, UInt64) = (view(), node.loop.turnTime)
        let news: [SentinelEvents.Event] = events.follow(view.masters)
        for event in news where event.channel == "+switch-master" { node.log.info("sentinel: +switch-master \(event.message)") }
        // Many clients subscribe to only one Sentinel. If that is cut off, they must look for another.
        let isCutOff: Bool = node.isCutOff
        for connection in Array(connections.values) {
            let isLate: Bool = !connection.session.isLoggedIn && time >= connection.since + Guests.stayMax
            if isLate || isCutOff && connection.session.isSubscriber {
                if isCutOff { connection.tell(events.resets) }
                connection.stream.close()
            } else if !news.isEmpty {
                connection.tell(news)
            }
        }
    }

    /// Calls `take` once, with nil if the ring has taken the order.
    func failOver(_ name: SentinelName, for client: SocketAddress?, _ take: @escaping (RedisFault?) -> Void) {
        do { try checkMayAdminister(client, "SENTINEL FAILOVER") } catch { return take(error) }
        topology.moveLead(of: name.slot, take)
    }

    func checkMayAdminister(_ client: SocketAddress?, _ command: String) throws(RedisFault) {
        guard options.password != nil || isInsecure || client?.isLoopback == true else {
            throw RedisFault("DENIED \(command) from another machine needs -sentinel-password-file, or -insecure")
        }
    }

    /// - Returns: false if the client was refused. The caller then closes the stream.
    package func admit(_ stream: Stream, firstBytes: [UInt8], _ kind: ProtocolKind) -> Bool {
        if let refusal = refusal(of: stream, kind) {
            stream.write(Array(refusal.utf8))
            return false
        }
        admittedCount += 1
        let id: Int64 = admittedCount
        let digest: [UInt8]? = options.password.map(Crypto.sha256)
        let session: SentinelSession = SentinelSession(
            id: id, isPassword: digest.map { digest in { Crypto.areEqual(Crypto.sha256($0), digest) } },
            hasClient: { [unowned self] in connections[$0] != nil })
        let connection: SentinelConnection = SentinelConnection(stream, session, of: self)
        connections[id] = connection
        connection.start(firstBytes: firstBytes) { [self] in connections[id] = nil }
        return true
    }

    private func refusal(of stream: Stream, _ kind: ProtocolKind) -> String? {
        if let refusal = kind.refusal(atRedisPort: "Sentinel port") { return refusal }
        if options.tlsOnly, !stream.isEncrypted { return "-TLSONLY this Sentinel port accepts only TLS connections\r\n" }
        let isFull: Bool = connections.count >= clientsMax
        return isFull ? "-ERR max number of clients reached\r\n" : nil
    }
}
