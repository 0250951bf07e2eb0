/// A reply in RESP2, as a tree.
package enum RedisReply: Equatable, Sendable {
    case status(String)
    case error(String)
    case integer(Int64)
    case bulk([UInt8])
    case null, nullArray
    case array([RedisReply])

    package var errorText: String? { if case .error(let text) = self { text } else { nil } }
    package var bytes: [UInt8]? { if case .bulk(let bytes) = self { bytes } else { nil } }
    package var items: [RedisReply] { if case .array(let items) = self { items } else { [] } }
    package var text: String? { bytes.map { String(decoding: $0, as: UTF8.self) } }

    /// An integer, or a string that spells one.
    package var number: Int64? { if case .integer(let number) = self { number } else { text.flatMap { Int64($0) } } }

    /// The fields of a reply to INFO.
    package var infoFields: [String: String] {
        let pairs: [(String, String)] = (text ?? "").split(whereSeparator: \.isNewline).compactMap { line in
            line.firstIndex(of: ":").map { (String(line[..<$0]), String(line[$0...].dropFirst())) }
        }
        return Dictionary(pairs) { first, _ in first }
    }
}

extension RedisReply {
    private static let depthMax: Int = 16
    private struct Incomplete: Error {}

    /// Reads one reply from a source of lines (without CRLF) and bytes.
    /// - Returns: nil if the input is malformed.
    package static func read<Failure>(
        line: () throws(Failure) -> [UInt8], bytes: (Int) throws(Failure) -> [UInt8], depth: Int = 0
    ) throws(Failure) -> RedisReply? {
        switch RESPHeader(try line()[...]) {
        case .status(let text): return .status(String(decoding: text, as: UTF8.self))
        case .error(let text): return .error(String(decoding: text, as: UTF8.self))
        case .number(let digits): return Int64(String(decoding: digits, as: UTF8.self)).map(RedisReply.integer)
        case .null: return .null
        case .nullArray: return .nullArray
        case .bulk(let count):
            let value: [UInt8] = try bytes(count)
            return try line().isEmpty ? .bulk(value) : nil
        case .array(let count) where depth < depthMax:
            var items: [RedisReply] = []
            for _ in 0..<count {
                guard let item = try read(line: line, bytes: bytes, depth: depth + 1) else { return nil }
                items.append(item)
            }
            return .array(items)
        case .array, .map, .verbatim, nil: return nil
        }
    }

    /// Removes the first reply from `input`. Malformed input becomes an error reply that quotes it.
    /// - Returns: nil if the reply is incomplete.
    package init?(takenFrom input: inout [UInt8]) {
        var rest: ArraySlice<UInt8> = input[...]
        func bytes(_ count: Int) throws(Incomplete) -> [UInt8] {
            guard count <= rest.count else { throw Incomplete() }
            defer { rest = rest.dropFirst(count) }
            return Array(rest.prefix(count))
        }
        func line() throws(Incomplete) -> [UInt8] { try bytes(rest.prefix { $0 != 0x0A }.count + 1).dropLast(2) }
        let reply: RedisReply?
        do { reply = try Self.read(line: line, bytes: bytes) } catch { return nil }
        self = reply ?? .error("malformed reply: \(String(decoding: input.prefix(200), as: UTF8.self).debugDescription)")
        input = Array(rest)
    }
}
