import TorcBase
import TorcModel
import TorcWire

/// Handshakes of relayed links that are under way, at most one in each direction for each peer.
struct RelayOffers {
    /// An offer of this node. It is repeated through one relay after the other, under the same id.
    struct Made {
        let link: UInt64
        let since: Instant
        var repeatAt: Instant
    }

    /// An offer of a peer that this node has accepted.
    struct Accepted {
        let link: UInt64
        let hello: Hello
        let since: Instant
    }

    /// As long as the handshake of a direct link may take.
    static let lifetime: Duration = .seconds(2)

    var made: NodeTable<Made> = NodeTable()
    var accepted: NodeTable<Accepted> = NodeTable()
    /// How many offers were sent to each peer. It selects the next relay.
    var attempts: NodeTable<Int> = NodeTable()
    private var lastLink: UInt64

    /// - Parameter life: random, and different for each start of a node.
    init(life: UInt64) { lastLink = life }

    mutating func newLink() -> UInt64 {
        lastLink &+= 1
        return lastLink
    }

    /// An offer that was accepted and never taken up may be from a gateway that is gone.
    mutating func removeExpired(now: Instant) {
        guard !accepted.isEmpty else { return }
        for node in accepted.sortedNodes where accepted[node].map({ now.since($0.since) >= Self.lifetime }) == true {
            accepted[node] = nil
        }
    }

    /// Called when a link to `node` opens, so that no older handshake can replace it.
    mutating func cancel(with node: NodeID) {
        made[node] = nil
        accepted[node] = nil
    }
}
