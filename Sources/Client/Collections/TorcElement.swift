/// What can be an element of a collection or a word of a command: text, bytes, numbers, and types of your own.
public protocol TorcElement: Sendable {
    var torcBytes: [UInt8] { get }
    /// Nil: they are no such thing.
    init?(torcBytes: [UInt8])
}

extension TorcElement where Self: LosslessStringConvertible {
    public var torcBytes: [UInt8] { Array(description.utf8) }

    public init?(torcBytes: [UInt8]) {
        guard let text = String(validating: torcBytes, as: UTF8.self) else { return nil }
        self.init(text)
    }
}

extension String: TorcElement {}
extension Int: TorcElement {}
extension Double: TorcElement {}

extension [UInt8]: TorcElement {
    public var torcBytes: [UInt8] { self }

    public init?(torcBytes: [UInt8]) { self = torcBytes }
}
