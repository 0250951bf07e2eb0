import TorcProtocol

extension RedisReply {
    var integerValue: Int? { if case .integer(let number) = self { Int(number) } else { nil } }

    /// The beginning of the reply, for a message.
    var excerpt: String {
        switch self {
        case .bulk(let bytes): String(decoding: bytes.prefix(200), as: UTF8.self)
        case .array(let elements): "[\(elements.lazy.map { $0.excerpt.prefix(16) }.prefix(30).joined(separator: ", "))]"
        case .status(let text): "+\(text)"
        case .error(let text): "-\(text)"
        case .integer(let number): ":\(number)"
        case .null: "$-1"
        case .nullArray: "*-1"
        }
    }
}
