/// What a connection speaks.
package enum ProtocolKind: Sendable, CaseIterable {
    /// The public protocol: JSON objects one after another.
    case json
    /// Redis' protocol, as arrays or inline commands.
    case resp
    /// HTTP/1.1.
    case http
    /// A handshake, after which one of the above follows.
    case tls
    /// Another node.
    case peer
}
