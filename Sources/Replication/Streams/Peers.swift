import TorcBase
import TorcModel

/// The other nodes, as replication sees them: each has one connection or none.
///
/// Invariant: connection numbers are never reused, so state from an earlier connection is recognized as stale.
package struct Peers {
    private var table = NodeTable<PeerConnection>()
    /// A node of the ring keeps its index forever. A gateway's index is reused for the next gateway.
    private var connections: [PeerConnection] = []
    private var freeIndices: [Int] = []
    /// The nodes of the ring, in no order to rely on. Gateways are in none of the lists and counts of nodes.
    package private(set) var all: [PeerConnection] = []
    /// Sorted. All are connected.
    private(set) var gateways: [NodeID] = []
    /// Sorted, to keep decisions deterministic.
    private(set) var order: [NodeID] = []
    package private(set) var connectedCount = 0
    /// The number of connected peers that can confirm reads.
    private(set) var confirmingCount = 0
    private var lastSession: UInt64 = 0

    package var isEmpty: Bool { table.isEmpty }
    package var known: [NodeID] { table.sortedNodes }
    var connected: [NodeID] { order.filter { table[$0]?.isConnected == true } }

    package subscript(node: NodeID) -> PeerConnection? { table[node] }

    /// The peer that sent a request; nil if its connection has closed, or the request is local.
    package subscript(origin: Origin) -> PeerConnection? {
        guard origin != .coordinator, connections[origin.peerIndex].session == origin.session else { return nil }
        return connections[origin.peerIndex]
    }

    /// The low bits of a connection's number hold the peer's index. The high bits count connections.
    fileprivate static let indexBits: UInt64 = 16

    mutating func add(_ peer: PeerConnection, as node: NodeID) {
        peer.index = connections.count
        connections.append(peer)
        all.append(peer)
        table[node] = peer
        order.append(node)
        order.sort()
    }

    mutating func connect(_ peer: PeerConnection, to member: Member, now: Instant) {
        lastSession += 1
        connectedCount += 1
        confirmingCount += peer.isReader ? 0 : 1
        peer.openSession(lastSession << Self.indexBits | UInt64(peer.index), with: member, now: now)
    }

    mutating func connect(_ peer: PeerConnection, toGateway member: Member, now: Instant) {
        peer.index = freeIndices.popLast() ?? connections.count
        if peer.index < connections.count { connections[peer.index] = peer } else { connections.append(peer) }
        table[member.node] = peer
        gateways.insert(member.node, at: gateways.firstIndex { member.node < $0 } ?? gateways.endIndex)
        lastSession += 1
        peer.isGateway = true
        peer.openSession(lastSession << Self.indexBits | UInt64(peer.index), with: member, now: now)
    }

    mutating func removeGateway(_ node: NodeID) {
        guard let peer = table[node], peer.isGateway else { return }
        peer.closeSession()
        table[node] = nil
        gateways.removeAll { $0 == node }
        freeIndices.append(peer.index)
    }

    mutating func disconnect(_ peer: PeerConnection) {
        peer.closeSession()
        connectedCount -= 1
        confirmingCount -= peer.isReader ? 0 : 1
    }

    mutating func setReadReplicas(_ readers: [Member]) {
        for peer in all { peer.isReader = peer.member.map(readers.contains) ?? false }
        confirmingCount = all.count { $0.isConnected && !$0.isReader }
    }
}

/// Where the answer to a request goes. Every waiting write stores one, so it is a single word.
package struct Origin: Equatable, Sendable {
    /// The coordinator of this node.
    package static let coordinator = Origin(session: 0)

    /// The number of the connection to the node whose coordinator asked.
    package let session: UInt64
    /// A small number that no two connected peers share.
    @inline(__always)
    package var peerIndex: Int { Int(session & (1 << Peers.indexBits - 1)) }

    package init(session: UInt64) { self.session = session }
}
