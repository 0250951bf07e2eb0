import TorcBase
import TorcCrypto
import TorcModel
import TorcUV
import TorcWire

/// The accepting side of an enrolment.
///
/// Invariant: the secret goes only to a node that has what a client needs to administer the ring. A secret from `-secret-file` goes to nobody.
final class EnrolmentDesk {
    /// A ring dials its lost member every second. Later claims from strangers would only be a way to stop this node.
    private static let claimTime: Duration = .seconds(60)
    private static let passwordNeeded: String =
        "this ring has a password: start the node with an administrator's in -password-file, or with -secret-file"

    private unowned let node: TorcNode
    private let startedAt: Instant

    init(_ node: TorcNode, startedAt: Instant) { (self.node, self.startedAt) = (node, startedAt) }

    func serve(_ channel: EnrolmentChannel) {
        channel.receive { [self] (request: EnrolmentRequest) in
            switch request {
            case .claim(let hello):
                let isTrusted: Bool = channel.stream.remoteAddress?.isLoopback == true
                channel.stream.close()
                onClaim(hello, isTrusted: isTrusted)
            case .secret(let password):
                check(password, from: channel.stream.remoteAddress) { [self] objection in
                    guard channel.stream.isOpen else { return }
                    channel.send(objection.map(EnrolmentAnswer.refused) ?? .secret(node.trust.keyring.current.text))
                    channel.stream.shutdownAfterWrites()
                }
            }
        }
    }

    private func onClaim(_ hello: Hello, isTrusted: Bool) {
        let mayFollow: Bool = isTrusted || node.trust.keyring.accepts(.plain) && !node.clients.access.isProtected
        guard node.options.secretFile == nil, node.now.since(startedAt) < Self.claimTime || mayFollow else { return }
        node.ringNode.onClaim(hello, mayFollow: mayFollow)
    }

    /// - Parameter take: gets the reason for a refusal, or nil.
    private func check(_ password: [UInt8], from address: SocketAddress?, _ take: @escaping (String?) -> Void) {
        guard node.options.secretFile == nil else { return take(LinkKeys.secretNeeded) }
        guard node.clients.access.isKnown, node.ringNode.isInRing else { return take("it is in no ring yet") }
        guard !node.trust.keyring.current.isPlain else { return take("the ring is still making its secret") }
        guard node.clients.access.isProtected else {
            // The password that the secret was made for has been removed. A secret that an operator gave an open ring stays private.
            return node.automaticSecret.checkIsMade { take($0 ? nil : LinkKeys.secretNeeded) }
        }
        guard !password.isEmpty else { return refuse(address, take) }
        node.clients.access.checkAdministrator(password, from: address) { [self] in $0 ? take(nil) : refuse(address, take) }
    }

    private func refuse(_ address: SocketAddress?, _ take: (String?) -> Void) {
        let line: String = "refused a node at \(address?.description ?? "an unknown address"): it has no administrator's password"
        node.trust.note(.peer, line, at: node.loop.turnTime, in: node.log)
        take(Self.passwordNeeded)
    }
}
