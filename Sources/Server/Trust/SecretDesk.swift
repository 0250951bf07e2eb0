import TorcAdmin
import TorcBase
import TorcCrypto
import TorcModel
import TorcWire

/// Carries out `SECRET node order` for an operator: here, or over the link to that node. `torc secret` decides the steps.
///
/// Invariants: each token is answered once. No order is logged or echoed, and none with a secret crosses a plain link
/// beyond loopback.
final class SecretDesk {
    private static let patience = Duration.seconds(2)

    private unowned let node: TorcNode
    private let rotation: SecretRotation
    private var waiting: [UInt64: (peer: NodeID, token: UInt64, deadline: Instant)] = [:]
    private var lastNumber: UInt64 = 0

    init(_ node: TorcNode, rotation: SecretRotation) { (self.node, self.rotation) = (node, rotation) }

    func perform(_ text: String, at id: String, token: UInt64) {
        guard text.utf8.count <= SecretMessage.textBytesMax, let peer = NodeID(id), let order = SecretOrder(text) else {
            return node.clients.complete(token, with: .refused(AdminOperation.badSecretOrder.reason))
        }
        guard peer == node.ownID else { return send(order, to: peer, token: token) }
        complete(token, with: answer(to: order, number: 0))
    }

    func receive(_ message: SecretMessage, from peer: NodeID) {
        if message.kind == .proofs {
            rotation.onProofs(message.text, from: peer)
        } else if message.kind == .order {
            node.links.send(.secret(answer(to: SecretOrder(message.text), number: message.number)), to: peer)
        } else if message.kind == .refusal, message.number == 0 {
            node.log.info("gateway \(peer) has not followed a step of the secret's change: \(message.text)")
        } else if let asked = waiting[message.number], asked.peer == peer {
            waiting[message.number] = nil
            complete(asked.token, with: message)
        }
    }

    func onTick() {
        rotation.onTick()
        for (number, asked) in waiting where node.now >= asked.deadline || !node.links.isOpen(to: asked.peer) {
            waiting[number] = nil
            node.clients.complete(asked.token, with: .refused("it does not answer"))
        }
    }

    private func send(_ order: SecretOrder, to peer: NodeID, token: UInt64) {
        if let obstacle = obstacle(to: order, for: peer) { return node.clients.complete(token, with: .refused(obstacle)) }
        lastNumber += 1
        waiting[lastNumber] = (peer, token, node.now + Self.patience)
        node.links.send(.secret(SecretMessage(.order, number: lastNumber, order.text)), to: peer)
    }

    private func obstacle(to order: SecretOrder, for peer: NodeID) -> String? {
        guard node.links.isOpen(to: peer) else { return "it is not connected" }
        guard order.carriesSecret, !node.links.isConfidential(to: peer) else { return nil }
        return "its link is not encrypted yet: restart each node with a -secret-file of two lines, none and the secret"
    }

    private func answer(to order: SecretOrder?, number: UInt64) -> SecretMessage {
        guard let order else { return SecretMessage(.refusal, number: number, "it does not understand the order") }
        if order == .keep(fingerprint: node.trust.keyring.current.fingerprint), !rotation.prepareToRetire() {
            return SecretMessage(.refusal, number: number, "it is still moving its links to the new secret")
        }
        do {
            if try node.trust.follow(order) { node.tellProtection() }
            for gateway in node.gateways { update(gateway: gateway) }
            return SecretMessage(.state, number: number, node.trust.secrets.state.text)
        } catch {
            return SecretMessage(.refusal, number: number, error.reason)
        }
    }

    /// `torc secret` addresses only the nodes of the ring. Each brings its gateways to its own state, after every order and on every
    /// new link, so a gateway that has missed a step catches up. Their answers have the number 0.
    func update(gateway: NodeID) {
        guard node.options.role != .gateway else { return }
        for order in node.trust.keyring.ordersToCatchUp {
            if let obstacle = obstacle(to: order, for: gateway) {
                return node.log.warning("gateway \(gateway) cannot be sent the ring's secrets: \(obstacle)")
            }
            node.links.send(.secret(SecretMessage(.order, number: 0, order.text)), to: gateway)
        }
    }

    private func complete(_ token: UInt64, with answer: SecretMessage) {
        node.clients.complete(token, with: answer.kind == .state ? .done(answer.text) : .refused(answer.text))
    }
}
