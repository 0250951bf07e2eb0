/// What somebody has published.
public struct TorcMessage: Equatable, Sendable {
    public let channel: String
    /// By which it came; nil: by its channel.
    public let pattern: String?
    public let bytes: [UInt8]

    /// Nil where it is not UTF-8.
    public var text: String? { String(validating: bytes, as: UTF8.self) }
}
