import TorcCluster
import TorcModel

/// What is different when the process starts as a gateway.
extension Startup {
    func checkGatewayOptions() throws(StartError) {
        let mistake: String? =
            if options.join.isEmpty {
                "a gateway needs a ring to serve: name its nodes with -join"
            } else if options.sentinel.address != nil {
                "a gateway has no Sentinel port, since its clients need no master: leave -sentinel-addr out"
            } else if options.redisCluster || options.httpRedirect {
                "a gateway sends no client elsewhere: leave -redis-cluster and -http-redirect out"
            } else {
                nil
            }
        if let mistake { throw StartError(mistake, code: StartError.badUsage) }
    }

    /// A name that no process has had before, so that many gateways can share one configuration.
    static func gatewayID(prefix: NodeID?) throws(StartError) -> NodeID {
        let suffix: String = "-" + String(UInt64.random(in: 1 << 47..<1 << 51), radix: 36)
        let name: String = String((prefix?.text ?? "gateway").prefix(NodeID.lengthMax - suffix.count)) + suffix
        guard let id = NodeID(name) else { throw StartError("no id for the gateway; give -id") }
        return id
    }

    /// The addresses to dial if the gateway starts anew. The nodes of `-join` may all have been replaced by then.
    func gatewaySeeds(after node: TorcNode) -> [String] {
        options.join + node.nodes.map(\.address.description).filter { !options.join.contains($0) }
    }
}
