import TorcClient

extension TorcError {
    private static let advice: [Denial: String] = [
        .loginRequired: "log in with -user NAME, -password-file FILE or TORC_PASSWORD",
        .certificateUntrusted: "-tls-ca FILE names the authority",
        .certificateMismatch: "-tls-name NAME says which name to expect",
        .clientCertificate: "-tls-cert FILE and -tls-key FILE give one",
        .tlsNotOffered: "start the node with -tls-cert, or leave TLS out here",
        .tlsRequired: "add -tls",
    ]

    /// Its message, with the flag that helps.
    package var advised: String { denial.flatMap { Self.advice[$0] }.map { "\(message) (\($0))" } ?? message }
}
