import TorcAdmin
import TorcBase
import TorcCrypto
import TorcModel
import TorcRequests

/// Gives a ring that has a password and no secret one of its own (docs/design/peers.md#a-secret-of-the-rings-own).
///
///     no secret ── the record is read ──▶ uses it, accepts plain links ── every active member has proved it ──▶ only the secret
///
/// Invariants:
/// - All nodes take the same secret: the first to store its proposal in `RingNote.secret` decides.
/// - From the moment that it knows of the password, a node has plain links only with the members that the ring already has.
final class AutomaticSecret {
    private static let stepInterval: Duration = .milliseconds(200)
    /// Every peer gets this long to read the record before its plain link is closed.
    private static let graceTime: Duration = .seconds(2)

    private unowned let node: TorcNode
    private let rotation: SecretRotation
    /// Nil while the record is being read.
    private var nextStep: Instant? = .zero

    init(_ node: TorcNode, rotation: SecretRotation) { (self.node, self.rotation) = (node, rotation) }

    private var isDue: Bool {
        node.trust.keyring.accepts(.plain) && node.options.secretFile == nil && node.ringNode.isInRing
            && node.clients.access.isProtected
    }

    /// Whether this peer may have a link on which it has proved no secret.
    func admitsPlainLink(with peer: RingRecord) -> Bool {
        guard isDue else { return true }
        return node.ringNode.ring.record(of: peer.node)?.member == peer.member
            && node.links.link(to: peer.node)?.secret.isPlain != false
    }

    /// A forged packet could announce a member.
    var admitsPlainPackets: Bool { !isDue || hasPlainLinks }

    private var hasPlainLinks: Bool { node.links.nodes.contains { node.links.link(to: $0)?.secret.isPlain == true } }

    func onTick() {
        guard isDue, let time = nextStep, node.now >= time else { return }
        nextStep = node.now + Self.stepInterval
        if node.trust.keyring.current.isPlain { propose() } else { retirePlainLinks() }
    }

    func checkIsMade(_ take: @escaping (Bool) -> Void) {
        node.ringNode.coordinator.ask(.get, of: RingNote.secret.name, in: RingNote.slot) { outcome in
            if case .found = outcome { take(true) } else { take(false) }
        }
    }

    private func propose() {
        guard let proposal = try? RingSecret.random() else { return }
        nextStep = nil
        let write: Write = Write(.set(Array(proposal.text.utf8)), if: .absent, for: .forever)
        node.ringNode.coordinator.ask(.write(write), of: RingNote.secret.name, in: RingNote.slot) { [self] outcome in
            nextStep = node.now + Self.stepInterval
            switch outcome {
            case .written: use(proposal)
            case .conflict(.entry(let entry)): if let decided = try? RingSecret(entry.value) { use(decided) }
            default: break
            }
        }
    }

    private func use(_ secret: RingSecret) {
        follow([.add(secret), .use(fingerprint: secret.fingerprint)])
        if hasPlainLinks { nextStep = node.now + Self.graceTime }
    }

    /// A gateway is told by its nodes.
    private func retirePlainLinks() {
        guard node.options.role != .gateway, rotation.prepareToRetire(), !hasPlainLinks,
            node.nodes.allSatisfy({ $0.node == node.ownID || $0.status == .down || node.links.isOpen(to: $0.node) })
        else { return }
        follow([.keep(fingerprint: node.trust.keyring.current.fingerprint)])
        for gateway in node.gateways { node.secretDesk.update(gateway: gateway) }
    }

    private func follow(_ orders: [SecretOrder]) {
        do { try node.trust.follow(orders) } catch {
            node.trust.note(
                .crypto, "this node cannot use the ring's secret: \(error.reason)", at: node.loop.turnTime, in: node.log)
        }
        node.tellProtection()
    }
}
