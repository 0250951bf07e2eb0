import TorcProtocol

extension ProtocolKind {
    /// What a client of this protocol is told at a port that speaks only RESP; nil for RESP.
    package func refusal(atRedisPort name: String) -> String? {
        guard self != .resp else { return nil }
        let reason: String = "this is the \(name), which speaks only Redis's protocol"
        return self == .http ? "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n\(reason)\n" : "-ERR \(reason)\r\n"
    }
}
