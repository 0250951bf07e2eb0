import TorcBase
import TorcConnections
import TorcCrypto
import TorcModel
import TorcUV
import TorcWire

/// The dialling side of an enrolment: gets the ring's secret for this node's password, and claims members that have lost theirs.
///
/// Invariant: the password goes only to an address that this node dials anyway, a seed's or a member's.
final class Enroller {
    /// A wrong password counts against its address, like a client's.
    private static let retryInterval: Duration = .seconds(2)

    private unowned let node: TorcNode
    private var isAsking: Bool = false
    private var nextTry: Instant = .zero
    private var lastRefusal: String?

    init(_ node: TorcNode) { self.node = node }

    /// The node at `address` has refused this one for lack of a secret.
    /// - Returns: false if this node is to have its secret from a file.
    func enrol(at address: SocketAddress) -> Bool {
        guard node.options.secretFile == nil, node.trust.keyring == .plain else { return false }
        guard !isAsking, node.now >= nextTry, let channel = connect(to: address, onClose: { [self] in isAsking = false })
        else { return true }
        (isAsking, nextTry) = (true, node.now + Self.retryInterval)
        channel.send(EnrolmentRequest.secret(password: node.options.password ?? []))
        channel.receive { [self] (answer: EnrolmentAnswer) in
            channel.stream.close()
            take(answer, from: address)
        }
        return true
    }

    /// A member's address has failed the TLS handshake. Whoever is there may be that member, with an empty data folder.
    func claim(_ member: NodeID, at address: SocketAddress) {
        guard node.options.secretFile == nil else { return }
        connect(to: address, onClose: {})?.send(EnrolmentRequest.claim(node.hello(to: member)))
    }

    private func connect(to address: SocketAddress, onClose: @escaping () -> Void) -> EnrolmentChannel? {
        do { return try EnrolmentChannel(node.loop, to: address, onClose: onClose) } catch {
            node.trust.note(.crypto, "cannot enrol: \(error)", at: node.loop.turnTime, in: node.log)
            return nil
        }
    }

    private func take(_ answer: EnrolmentAnswer, from address: SocketAddress) {
        switch answer {
        case .refused(let reason): complain("\(address) refused this node: \(reason)")
        case .secret(let text):
            guard let secret = try? RingSecret(Array(text.utf8)) else { return complain("\(address) has sent no valid secret") }
            do { try node.trust.follow(Keyring(secret).ordersFromPlain) } catch {
                return complain("this node cannot use the ring's secret: \(error.reason)")
            }
            node.tellProtection()
            node.links.redialSeeds()
        }
    }

    private func complain(_ line: String) {
        if exchange(&lastRefusal, with: line) != line { node.log.warning(line) }
    }
}
