import TorcCrypto

/// The line that tells an operator what is protected and what is not.
struct Protection {
    let options: NodeOptions
    let keyring: Keyring
    let isLoopback: Bool
    /// Whether clients are served without a password; nil: not known before the node has joined.
    let isOpen: Bool?

    /// Whether another machine can get at the data without proving anything.
    var isExposed: Bool {
        let admitsAnyClient = isOpen == true && options.insecure && !(options.tlsOnly && options.tlsAuthority != nil)
        let admitsAnyNode = keyring.accepts(.plain) && (isOpen != false || options.secretFile != nil)
        return !isLoopback && (admitsAnyNode || admitsAnyClient)
    }

    var line: String {
        "protection: \(isLoopback ? "listens on this machine only" : "listens on the network"); \(nodes); \(clients); \(transport)"
    }

    private var nodes: String {
        guard keyring.accepts(.plain) else {
            return "nodes need the secret \(keyring.secrets.map(\.fingerprint).joined(separator: " or "))"
        }
        guard isOpen == false else { return "nodes need NO secret" }
        return options.secretFile == nil
            ? "new nodes need an administrator's password"
            : "nodes need NO secret, so whoever joins as one gets around the passwords"
    }

    private var clients: String {
        guard let isOpen else { return "clients log in as the ring's users require" }
        guard isOpen else { return "clients need a password" }
        return "clients need NO password" + (isLoopback || options.insecure ? "" : ", so those of other machines are refused")
    }

    private var transport: String {
        guard options.tlsCertificate != nil else { return "NO TLS for clients" }
        let tls = options.tlsAuthority == nil ? "TLS" : "TLS with a client certificate"
        return options.tlsOnly ? "\(tls) is required" : "\(tls) is offered, NOT required"
    }
}
