/// As much of Redis's replies as `ScriptTalk` asks for.
enum RedisReply: Equatable {
    case bulk([UInt8])
    /// Any other, with its sign: `+OK`, `-ERR …`.
    case line(String)

    /// Takes the first from `bytes`; nil: it has not come whole.
    init?(from bytes: inout [UInt8]) {
        guard let end = bytes.firstIndex(of: 0x0A) else { return nil }
        let head = String(decoding: bytes[..<end].dropLast(), as: UTF8.self)
        var taken = end + 1
        if head.hasPrefix("$"), let length = UInt32(head.dropFirst()) {
            taken += Int(length) + 2
            guard bytes.count >= taken else { return nil }
            self = .bulk(Array(bytes[(end + 1)..<(taken - 2)]))
        } else {
            self = .line(head)
        }
        bytes.removeFirst(taken)
    }
}
