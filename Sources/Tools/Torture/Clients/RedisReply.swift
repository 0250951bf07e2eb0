/// A reply in RESP2, as far as the torture's clients need it.
enum RedisReply: Equatable {
    case bulk([UInt8])
    case array([RedisReply])
    /// Any other reply, with its sign: `+OK`, `:3`, `$-1`, `-ERR …`.
    case line(String)

    /// Removes the first reply from `bytes`; nil if it has not arrived whole.
    init?(from bytes: inout [UInt8]) {
        var rest: ArraySlice<UInt8> = bytes[...]
        guard let reply = RedisReply.parse(&rest) else { return nil }
        self = reply
        bytes.removeFirst(bytes.count - rest.count)
    }

    private static func parse(_ bytes: inout ArraySlice<UInt8>) -> RedisReply? {
        guard let end = bytes.firstIndex(of: 0x0A) else { return nil }
        let head = String(decoding: bytes[..<end].dropLast(), as: UTF8.self)
        bytes = bytes[(end + 1)...]
        guard let length = UInt32(head.dropFirst()).map(Int.init) else { return .line(head) }
        if head.hasPrefix("$") {
            guard bytes.count >= length + 2 else { return nil }
            defer { bytes = bytes.dropFirst(length + 2) }
            return .bulk(Array(bytes.prefix(length)))
        }
        guard head.hasPrefix("*") else { return .line(head) }
        var elements: [RedisReply] = []
        while elements.count < length {
            guard let element = parse(&bytes) else { return nil }
            elements.append(element)
        }
        return .array(elements)
    }

    var integer: Int? {
        guard case .line(let line) = self, line.hasPrefix(":") else { return nil }
        return Int(line.dropFirst())
    }

    var bytes: [UInt8]? {
        guard case .bulk(let bytes) = self else { return nil }
        return bytes
    }

    /// The beginning of the reply, for a message.
    var excerpt: String {
        switch self {
        case .bulk(let bytes): String(decoding: bytes.prefix(200), as: UTF8.self)
        case .array(let elements): "[\(elements.lazy.map { $0.excerpt.prefix(16) }.prefix(30).joined(separator: ", "))]"
        case .line(let line): line
        }
    }
}
