import TorcUV

extension TorcError {
    /// Why a node and this client do not accept each other. No enum, so that a later one breaks no `switch`.
    public struct Denial: Hashable, Sendable, CustomStringConvertible {
        public let description: String

        /// The ring has users, and the client has no password.
        public static let loginRequired = Denial(description: "loginRequired")
        /// Or there is no such user, or it is switched off: nodes do not say which.
        public static let wrongPassword = Denial(description: "wrongPassword")
        /// The user may not use this command, key or channel.
        public static let noPermission = Denial(description: "noPermission")
        /// The node's certificate has expired, or is not valid yet.
        public static let certificateExpired = Denial(description: "certificateExpired")
        /// The node's certificate is for another name.
        public static let certificateMismatch = Denial(description: "certificateMismatch")
        public static let certificateUntrusted = Denial(description: "certificateUntrusted")
        /// The node wants a certificate of the client, or another one.
        public static let clientCertificate = Denial(description: "clientCertificate")
        /// The client uses TLS, and the node does not.
        public static let tlsNotOffered = Denial(description: "tlsNotOffered")
        /// The node takes only clients that use TLS.
        public static let tlsRequired = Denial(description: "tlsRequired")
    }

    /// Why a connection ended, or never stood.
    package init(_ reason: CloseReason) {
        let denial: Denial? = if case .failed(let error) = reason, error.isOfTLS { Denial(ofTLS: error.text) } else { nil }
        self.init(denial == nil ? .unavailable : .refused, reason.description, denial: denial)
    }
}

extension TorcError.Denial {
    /// Of an error that a node answers, in any protocol.
    package init?(ofAnswer message: String) {
        let words = message.trimmingPrefix("refused: ").trimmingPrefix("ERR ")
        let starts: KeyValuePairs<String, Self> = [
            "NOAUTH ": .loginRequired, "WRONGPASS ": .wrongPassword, "NOPERM ": .noPermission, "TLSONLY": .tlsRequired,
        ]
        guard let found = starts.first(where: { words.hasPrefix($0.key) }) else { return nil }
        self = found.value
    }

    /// Of the text of a `TLSError`. Nil where another try may succeed, as after a damaged record.
    fileprivate init?(ofTLS text: String) {
        let phrases: KeyValuePairs<String, Self> = [
            ") expired on": .certificateExpired, ") is not valid before": .certificateExpired,
            ") does not match": .certificateMismatch, "server's certificate": .certificateUntrusted,
            "client certificate": .clientCertificate, "our certificate": .clientCertificate,
            "not speak TLS": .tlsNotOffered, "neither TLS": .tlsNotOffered, "refuses the TLS handshake": .tlsNotOffered,
        ]
        guard let found = phrases.first(where: { text.contains($0.key) }) else { return nil }
        self = found.value
    }
}
