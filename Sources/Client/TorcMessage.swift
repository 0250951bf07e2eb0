/// What somebody has published.
public struct TorcMessage: Equatable, Sendable {
    public let channel: String
    /// By which it came; nil: by its channel.
    public let pattern: String?
    public let bytes: [UInt8]
    /// True if the subscription has reconnected since its previous message, and so may have missed some.
    public let followsGap: Bool

    /// Nil where it is not UTF-8.
    public var text: String? { String(validating: bytes, as: UTF8.self) }
}
