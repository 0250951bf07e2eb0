import TorcCluster
import TorcConnections
import TorcModel
import TorcRedisServer
import TorcStorage
import TorcStore
import TorcUV

/// What a node is made of, opened and checked.
struct NodeParts {
    let options: NodeOptions
    let log: Logger
    let loop: Loop
    let identity: Identity
    /// As others reach it.
    let address: NodeAddress
    let sockets: NodeSockets
    let store: any Store
    let descriptors: Descriptors
    let trust: Trust
    let clientAddresses: ClientAddresses
    /// Empty if the node has no Sentinel port.
    let sentinelListeners: [Listener]
    /// Empty if it has no read-only port.
    let readOnlyListeners: [Listener]

    var clientLimits: ClientLimits {
        var limits = ClientLimits()
        limits.clientsMax = descriptors.clientsMax(nodes: 1)
        limits.boundOutput(to: options.outputBufferBytes, of: Memory.available)
        return limits
    }
}
