import TorcBase
import TorcConnections
import TorcCrypto

/// What a node demands of those who connect to it, and its account of those who fell short.
final class Trust {
    enum Rejection { case peer, packet, handshake, plainClient, crypto }

    private(set) var secrets: KeyringStore
    private(set) var keys: LinkKeys
    private let configured: LinkKeys
    var certificates: Certificates?
    private var rejections: [Rejection: (count: UInt64, lines: Complaints)] = [:]

    init(_ keys: LinkKeys = LinkKeys()) {
        secrets = KeyringStore(configured: keys.keyring)
        (self.keys, configured) = (keys, keys)
    }

    var keyring: Keyring { keys.keyring }

    func loadSecrets(from folder: String) throws(StartError) {
        do {
            try secrets.load(from: folder)
            if secrets.keyring != keyring { keys = try LinkKeys(secrets.keyring) }
        } catch {
            throw StartError("\(error)")
        }
    }

    /// - Returns: whether anything has changed.
    func follow(_ order: SecretOrder) throws(Keyring.Refusal) -> Bool {
        let next = try keyring.following(order)
        guard next != keyring else { return false }
        let nextKeys: LinkKeys
        do { nextKeys = try LinkKeys(next) } catch { throw Keyring.Refusal("\(error)") }
        do { try secrets.change(to: next) } catch { throw Keyring.Refusal("it cannot write \(error)") }
        keys = nextKeys
        return true
    }

    func follow(_ orders: [SecretOrder]) throws(Keyring.Refusal) {
        for order in orders { _ = try follow(order) }
    }

    /// Goes back to the secrets of the configuration, for a node that has discarded its ring.
    func forgetChanges() { (secrets, keys) = (KeyringStore(configured: configured.keyring), configured) }

    func count(_ kind: Rejection) { rejections[kind, default: (0, Complaints())].count += 1 }

    /// Counts it, and logs one of each kind in a while.
    /// - Parameter time: in milliseconds.
    func note(_ kind: Rejection, _ text: String, at time: UInt64, in log: Logger) {
        count(kind)
        if let line = rejections[kind]?.lines.line(.foreign, text, at: time) { log.warning(line) }
    }

    func measure(_ text: inout MetricsText) {
        let counted = { self.rejections[$0]?.count ?? 0 }
        text.add(
            "torc_ring_protected", .gauge, "1 if only nodes with the ring's secret are accepted.", keyring.accepts(.plain) ? 0 : 1
        )
        text.add("torc_rejected_peers_total", .counter, "Connections of nodes that did not prove the secret.", counted(.peer))
        text.add(
            "torc_rejected_packets_total", .counter, "Packets that were replayed, or not sealed for this node.", counted(.packet))
        guard let certificates else { return }
        text.add("torc_tls_failed_handshakes_total", .counter, "TLS handshakes of clients that failed.", counted(.handshake))
        text.add("torc_tls_plain_refusals_total", .counter, "Clients that -tls-only has refused.", counted(.plainClient))
        text.add(
            "torc_tls_certificate_expiry_timestamp_seconds", .gauge, "When the certificate in use, or an intermediate, expires.",
            UInt64(clamping: certificates.context.expiry))
        text.add(
            "torc_tls_reload_failed", .gauge, "1 while the certificate's files are unusable.", certificates.problem == nil ? 0 : 1
        )
    }
}
