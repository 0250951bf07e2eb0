import TorcModel

/// A reply in RESP2.
enum RedisReply: Equatable {
    case status(String)
    case error(String)
    case integer(Int64)
    case bulk([UInt8])
    case null
    case array([RedisReply])

    var errorText: String? { if case .error(let text) = self { text } else { nil } }
    var bytes: [UInt8]? { if case .bulk(let bytes) = self { bytes } else { nil } }
    var items: [RedisReply] { if case .array(let items) = self { items } else { [] } }
    var text: String? { bytes.map(Command.text) }

    /// An integer, or a string that spells one.
    var number: Int64? { if case .integer(let number) = self { number } else { text.flatMap { Int64($0) } } }

    /// The fields of a reply to INFO.
    var infoFields: [String: String] {
        let pairs: [(String, String)] = (text ?? "").split(whereSeparator: \.isNewline).compactMap { line in
            line.firstIndex(of: ":").map { (String(line[..<$0]), String(line[$0...].dropFirst())) }
        }
        return Dictionary(pairs) { first, _ in first }
    }
}

extension RedisReply {
    /// Removes the first reply from the bytes.
    /// - Returns: nil if it has not arrived whole.
    init?(takenFrom bytes: inout [UInt8]) {
        let input: ArrivedBytes = ArrivedBytes(bytes)
        guard let reply = try? input.readReply() else { return nil }
        bytes = Array(input.rest)
        self = reply
    }
}

private final class ArrivedBytes: ReplyInput {
    let sender: String = "the server"
    private(set) var rest: ArraySlice<UInt8>

    init(_ bytes: [UInt8]) { rest = bytes[...] }

    func readLine() throws(BackupError) -> [UInt8] { Array(try read(rest.prefix { $0 != 0x0A }.count + 1).dropLast(2)) }

    func read(_ count: Int) throws(BackupError) -> [UInt8] {
        guard count <= rest.count else { throw .unreachable("the reply is incomplete") }
        defer { rest.removeFirst(count) }
        return Array(rest.prefix(count))
    }
}

/// What replies are read from.
protocol ReplyInput {
    var sender: String { get }
    func readLine() throws(BackupError) -> [UInt8]
    func read(_ count: Int) throws(BackupError) -> [UInt8]
}

extension ReplyInput {
    private static var depthMax: Int { 16 }

    func readReply(depth: Int = 0) throws(BackupError) -> RedisReply {
        let line: [UInt8] = try readLine()
        let rest: String = String(decoding: line.dropFirst(), as: UTF8.self)
        switch (line.first.map(Unicode.Scalar.init), Int(rest)) {
        case ("+", _): return .status(rest)
        case ("-", _): return .error(rest)
        case (":", let number?): return .integer(Int64(number))
        case ("$", -1), ("*", -1): return .null
        case ("$", let count?) where count >= 0:
            let bytes: [UInt8] = try read(count)
            _ = try readLine()
            return .bulk(bytes)
        case ("*", let count?) where count >= 0 && depth < Self.depthMax:
            var items: [RedisReply] = []
            for _ in 0..<count { items.append(try readReply(depth: depth + 1)) }
            return .array(items)
        default: throw .refused("\(sender) does not speak the protocol of Redis; check the port, and whether it needs TLS")
        }
    }
}

extension ServerLine: ReplyInput {
    var sender: String { "\(address)" }

    func post(_ requests: [RedisRequest]) { post(requests.reduce(into: []) { $0 += $1.bytes }) }

    func ask(_ request: RedisRequest) throws(BackupError) -> RedisReply {
        try send(request.bytes)
        return try readReply()
    }
}
