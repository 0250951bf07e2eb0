/// How a client encrypts its connections. It always verifies a node's certificate and name, and never falls back to plain text.
///
/// Files are in PEM format. They are read when the client is made, and again after it was turned away, so a renewed certificate is
/// taken up without a restart.
public struct TorcTLS: Sendable {
    /// The authorities to trust; nil: those of the system.
    public var caFile: String?
    /// For nodes that ask clients for a certificate.
    public var certificateFile: String?
    /// Nil: the key is in `certificateFile`.
    public var keyFile: String?
    /// The name that the certificates of all nodes have; nil: each has the host of its address, as it was given or as the ring tells it.
    public var serverName: String?

    public init(caFile: String? = nil, certificateFile: String? = nil, keyFile: String? = nil, serverName: String? = nil) {
        self.caFile = caFile
        self.certificateFile = certificateFile
        self.keyFile = keyFile
        self.serverName = serverName
    }
}
