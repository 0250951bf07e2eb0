import TorcCoordination
import TorcModel
import TorcStore
import TorcWire

/// A node without `-join` that has lost its data folder founds a second ring. It finds that out when its old ring dials it
/// (docs/design/membership.md#a-second-ring).
///
/// Invariant: from then on it serves nothing of the second ring. It discards that ring only if no client has stored anything there.
extension RingNode {
    /// - Parameter mayFollow: false if the sender has proved nothing, so that it must not get this node to join it.
    package func onClaim(_ hello: Hello, mayFollow: Bool) {
        guard phase.isActive, let other = hello.ring, other != ringID, isClaimed(by: hello) else { return }
        let claim: Isolation.Claim = Isolation.Claim(ring: other, by: hello.record)
        guard mayFollow, isUnused else { return connectivity.onClaim(claim) }
        do throws(StoreError) {
            try host.discardRing(toJoin: hello.record.address)
        } catch {
            return end(failing: error.message)
        }
        host.note(.warning("\(claim.text). This node's own ring is empty, so it joins that one instead"))
        end(code: RingNode.startsAnew)
    }

    /// A node that has ever had peers is where it was meant to be, whoever else dials its address. So is one that was given another id.
    private func isClaimed(by hello: Hello) -> Bool {
        guard ring.records.count == 1, hello.purpose == .link, !hello.isGateway, let dialled = hello.dialled else { return false }
        return dialled == me || !settings.hasChosenID
    }

    private var isUnused: Bool {
        guard service.status().keys == 0, replicator.replicas.allSatisfy({ $0.log.commit == $0.log.position }) else {
            return false
        }
        do { return try store.entry(in: Space.scriptSlot, key: Space.functionsName) == nil } catch { return false }
    }
}
