import TorcBase
import TorcCrypto
import TorcModel
import TorcWire

/// Moves a node's links to a new secret without causing a failover.
///
/// An encrypted link stays open: each side proves on it which secrets it has (`RingSecret.proof`). A plain link
/// must be closed and dialled again. That happens to one link at a time, so the other members of every slot still
/// hear this node, and no majority can agree that it is gone.
///
/// Invariant: `PeerLink.secret` is a secret that the peer has proved on that very connection.
final class SecretRotation {
    private struct Round {
        let keyring: Keyring
        let begunAt: Instant
        /// Each link is closed at most once in a round.
        var closed: Set<NodeID> = []
        /// The peer whose link was closed last, and when.
        var latest: (peer: NodeID, at: Instant)?
    }

    /// After this time the old secret is retired anyway, and the links that still use it are closed together.
    static let roundTimeMax: Duration = .seconds(20)
    /// How long to wait for a peer's proof, or for a closed link to come back.
    private static let patience: Duration = .seconds(5)

    private unowned let node: TorcNode
    private var round: Round?

    init(_ node: TorcNode) { self.node = node }

    /// Begins to move the links, unless that has begun. Call it only when all nodes use the new secret: a peer that still used
    /// the old one would dial with it again.
    /// - Returns: whether the old secret can be retired now.
    func prepareToRetire() -> Bool {
        let keyring = node.trust.keyring
        guard keyring.other != nil else { return true }
        var round = self.round.flatMap { $0.keyring == keyring ? $0 : nil } ?? Round(keyring: keyring, begunAt: node.now)
        exchangeProofs()
        let isOver = advance(&round)
        self.round = isOver ? nil : round
        return isOver
    }

    func onProofs(_ text: String, from peer: NodeID) {
        node.links.link(to: peer)?.peerProofs = text.split(separator: " ").map { Array($0.utf8) }
    }

    func onTick() {
        guard node.trust.keyring.other != nil else { return round = nil }
        exchangeProofs()
        if var round, round.keyring == node.trust.keyring {
            _ = advance(&round)
            self.round = round
        }
    }

    /// If OpenSSL fails here, the link gets no proof and is dialled again like a plain one.
    private func exchangeProofs() {
        let keyring = node.trust.keyring
        for peer in node.links.nodes {
            guard let link = node.links.link(to: peer), link.provedKeyring != keyring || link.secret != keyring.current,
                link.stream.isEncrypted, let binding = link.stream.channelBinding
            else { continue }
            if link.provedKeyring != keyring {
                link.provedKeyring = keyring
                let proofs = keyring.secrets.compactMap { try? $0.proof(on: binding, byDialler: link.isDialled) }
                node.links.send(.secret(SecretMessage(.proofs, number: 0, proofs.joined(separator: " "))), to: peer)
            }
            guard let expected = try? keyring.current.proof(on: binding, byDialler: !link.isDialled) else { continue }
            if link.peerProofs.contains(where: { Crypto.areEqual($0, Array(expected.utf8)) }) { link.secret = keyring.current }
        }
    }

    /// Closes the next link, if the one before it works again.
    /// - Returns: whether nothing is left to do.
    private func advance(_ round: inout Round) -> Bool {
        let (now, links) = (node.now, node.links)
        guard now.since(round.begunAt) < Self.roundTimeMax else { return true }
        if let (peer, closedAt) = round.latest, now.since(closedAt) < Self.patience {
            guard let link = links.link(to: peer), link.begunAt >= closedAt, link.hasReceivedMessage else { return false }
        }
        let outdated = links.nodes.filter { links.link(to: $0)?.secret != round.keyring.current && !round.closed.contains($0) }
        let awaitsProofs = now.since(round.begunAt) < Self.patience
        for peer in outdated {
            guard let link = links.link(to: peer), !(awaitsProofs && link.stream.isEncrypted) else { continue }
            round.closed.insert(peer)
            round.latest = (peer, now)
            link.flush()
            link.stream.close()
            break
        }
        return outdated.isEmpty
    }
}
