import TorcBase
import TorcModel
import TorcRequests

/// `GET /collections/KEY`: some elements of a collection of any type, and where to go on.
///
/// The cursor is that of a scan for a hash or a set, an index for a list or a sorted set, the last id for a stream.
package struct HTTPCollectionPage: Equatable, Sendable {
    static let path = "/collections/"
    private static let limitMax = 1_000

    package let key: [UInt8]
    package let database: Database
    private let cursor: String?
    private let limit: Int

    init(_ target: HTTPTarget) throws(HTTPFault) {
        let written = target.path.dropFirst(Self.path.utf8.count)
        let query = try HTTPQuery(target, known: ["cursor", "limit", "database"] + (written.isEmpty ? ["key"] : []))
        guard let key = query["key"] ?? PercentText.decode(written) else { throw .badEscape }
        guard (1...Limits.keyBytesMax).contains(key.count) else {
            throw HTTPFault(.badRequest, "\(Self.path)KEY needs a key of 1 to \(Limits.keyBytesMax) bytes")
        }
        self.key = key
        database = try query.database()
        cursor = query.text("cursor")
        limit = try query.integer("limit", or: 100)
        guard (1...Self.limitMax).contains(limit) else { throw HTTPFault(.badRequest, "limit is from 1 to \(Self.limitMax)") }
    }

    /// - Parameter outcome: of a GET of its key.
    package static func kind(by outcome: Outcome) throws(HTTPFault) -> CollectionHead.Kind {
        guard case .found(let entry) = outcome else { throw outcome == .notFound ? .noSuchKey : HTTPFault(outcome) }
        return entry.content.head?.kind ?? .string
    }

    /// Reads the length, then the elements.
    package func procedure(for kind: CollectionHead.Kind) throws(HTTPFault) -> Procedure {
        let commands: [[String]] =
            switch kind {
            case .hash: [["HLEN"], ["HSCAN", cursor ?? "0", "COUNT", "\(limit)"]]
            case .set: [["SCARD"], ["SSCAN", cursor ?? "0", "COUNT", "\(limit)"]]
            case .list: [["LLEN"], ["LRANGE", "\(try start())", "\(try start() + limit - 1)"]]
            case .zset: [["ZCARD"], ["ZRANGE", "\(try start())", "\(try start() + limit - 1)", "WITHSCORES"]]
            case .stream: [["XLEN"], ["XRANGE", cursor.map { "(" + $0 } ?? "-", "+", "COUNT", "\(limit)"]]
            case .string: throw HTTPFault(.conflict, "the key holds a string: GET /kv/KEY reads it")
            }
        let words = commands.map { RESPCommand([Array($0[0].utf8), key] + $0.dropFirst().map { Array($0.utf8) }) }
        return Procedure(words, in: database, .three, isWrite: false)
    }

    private func start() throws(HTTPFault) -> Int {
        guard let index = Int(cursor ?? "0"), (0..<1 << 53).contains(index) else {
            throw HTTPFault(.badRequest, "cursor must be as the last answer gave it")
        }
        return index
    }

    /// - Parameter outcome: of `procedure`.
    package func response(to outcome: Outcome, of kind: CollectionHead.Kind) throws(HTTPFault) -> HTTPResponse {
        guard var replies = outcome.procedureReply else { throw HTTPFault(outcome) }
        var counted = RESPTokens(replies.next { _ in } ?? [])
        let length = counted.nextText().flatMap { Int($0) } ?? 0
        let (items, next) = try split(replies.next { _ in } ?? [], kind, length: length)
        var object = JSONObject()
        object.add("type", CollectionHead(kind).typeName)
        object.add("length", length)
        do throws(JSONFault) { object.add("items", try JSONResult(items)) } catch { throw HTTPFault(ofCommand: error) }
        object.add("cursor", next)
        return HTTPResponse(.ok, .json, object.line)
    }

    /// An error stays as it is.
    private func split(
        _ reply: ArraySlice<UInt8>, _ kind: CollectionHead.Kind, length: Int
    ) throws(HTTPFault) -> (items: ArraySlice<UInt8>, cursor: String?) {
        var tokens = RESPTokens(reply)
        guard case .array(let count) = tokens.next() else { return (reply, nil) }
        switch kind {
        case .list, .zset:
            let end = try start() + count
            return (reply, end < length ? "\(end)" : nil)
        case .hash, .set:
            let cursor = tokens.nextText().flatMap { $0 == "0" ? nil : $0 }
            guard kind == .hash, case .array(let words) = tokens.next() else { return (tokens.rest, cursor) }
            return (ArraySlice("%\(words / 2)\r\n".utf8) + tokens.rest, cursor)
        case .stream:
            guard count == limit else { return (reply, nil) }
            for _ in 1..<count { _ = tokens.nextValue() }
            return (reply, tokens.next() == .array(2) ? tokens.nextText() : nil)
        case .string: return (reply, nil)
        }
    }
}

extension RESPTokens {
    fileprivate mutating func nextText() -> String? {
        switch next() {
        case .string(let bytes), .number(let bytes): String(decoding: bytes, as: UTF8.self)
        default: nil
        }
    }
}
