import TorcBase
import TorcModel

/// One request while it is being parsed (RFC 9112). `HTTPSyntax` has the grammar of its lines.
///
/// Invariants: the result does not depend on how the input is split. The draft holds at most `headBytesMax` bytes of lines and
/// `bodyBytesMax` bytes of body.
///
/// Lines end in CRLF. There are two exceptions for requests that were typed into `nc`, and neither lets a request hide in another:
/// - If the request line ends in a bare LF, the rest of the head may too. No proxy that insists on CRLF forwards such a request.
/// - The empty line may be a bare LF, as `echo` writes it, if there is no body. The connection then ends after this request.
struct HTTPMessageDraft {
    ///     requestLine ─▶ headers ─┬─▶ body ───────────────────────────────┬─▶ complete
    ///                             └─▶ chunkSize ─┬─▶ trailers ────────────┘
    ///                                     ▲      └─▶ chunk ─▶ chunkEnd ─┐
    ///                                     └─────────────────────────────┘
    private enum State: Equatable {
        case requestLine, headers
        case body(bytesLeft: Int)
        case chunkSize
        case chunk(bytesLeft: Int)
        /// The byte of the CRLF that must come next.
        case chunkEnd(expected: UInt8)
        case trailers, complete
    }

    private typealias Bytes = HTTPSyntax.Bytes

    private let headBytesMax: Int
    private var bodyBytesMax: Int
    private(set) var message: HTTPMessage = HTTPMessage()
    private var state: State = .requestLine
    /// The start of a line whose end has not arrived.
    private var partialLine: [UInt8] = []
    /// Counts the head, the trailers and the chunk extensions.
    private var headBytes: Int = 0
    private var allowsBareLineFeeds: Bool = false
    private var contentLength: Int?
    private var isChunked: Bool = false
    private var asksToClose: Bool = false
    private var asksToKeepAlive: Bool = false

    init(headBytesMax: Int, bodyBytesMax: Int) {
        self.headBytesMax = headBytesMax
        self.bodyBytesMax = bodyBytesMax
    }

    var isBegun: Bool { state != .requestLine || !partialLine.isEmpty }
    var hasHead: Bool { state != .requestLine && state != .headers }
    var isComplete: Bool { state == .complete }
    /// How much of the input it holds.
    var bytes: Int { headBytes + partialLine.count + message.body.count }

    /// Parses `input` up to the end of this request.
    /// - Returns: the number of bytes consumed.
    mutating func read(_ input: UnsafeBufferPointer<UInt8>) throws(HTTPFault) -> Int {
        var rest = input[...]
        // Some clients send an extra line ending after a body.
        if !isBegun { rest = rest.drop { $0 == HTTPSyntax.carriageReturn || $0 == HTTPSyntax.lineFeed } }
        while let next = rest.first {
            switch state {
            case .requestLine, .headers, .chunkSize, .trailers: try readLine(&rest)
            case .body(let count):
                let left = readBody(&rest, upTo: count)
                state = left == 0 ? .complete : .body(bytesLeft: left)
            case .chunk(let count):
                let left = readBody(&rest, upTo: count)
                state = left == 0 ? .chunkEnd(expected: HTTPSyntax.carriageReturn) : .chunk(bytesLeft: left)
            case .chunkEnd(let expected):
                guard next == expected else { throw .malformed("the data of a chunk must be followed by CRLF") }
                rest = rest.dropFirst()
                state = next == HTTPSyntax.lineFeed ? .chunkSize : .chunkEnd(expected: HTTPSyntax.lineFeed)
            case .complete: return rest.startIndex
            }
        }
        return input.count
    }

    // MARK: Lines

    private mutating func readLine(_ rest: inout Bytes) throws(HTTPFault) {
        let end = rest.firstIndex(of: HTTPSyntax.lineFeed)
        let piece = rest[..<(end.map { $0 + 1 } ?? rest.endIndex)]
        rest = rest[piece.endIndex...]
        // A body may have any number of chunks, so their sizes do not count.
        let counted = max(0, partialLine.count + piece.count - (state == .chunkSize ? HTTPSyntax.chunkSizeDigitsMax + 2 : 0))
        guard headBytes + counted <= headBytesMax else { throw headTooLarge }
        guard end != nil else { return partialLine += piece }
        headBytes += counted
        guard !partialLine.isEmpty else { return try parseLine(piece.dropLast()) }
        let line = partialLine + piece.dropLast()
        partialLine = []
        try line.withUnsafeBufferPointer { (line: UnsafeBufferPointer<UInt8>) throws(HTTPFault) in try parseLine(line[...]) }
    }

    /// - Parameter text: a line without its LF.
    private mutating func parseLine(_ text: Bytes) throws(HTTPFault) {
        let isBare = text.last != HTTPSyntax.carriageReturn
        let line = isBare ? text : text.dropLast()
        if state == .requestLine {
            allowsBareLineFeeds = isBare
        } else if isBare, hasHead || !allowsBareLineFeeds {
            guard state == .headers, line.isEmpty, !isChunked, contentLength ?? 0 == 0 else {
                throw .malformed("a line ends in a bare LF; end every line with CRLF")
            }
            asksToClose = true
        }
        switch state {
        case .requestLine: try begin(line)
        case .headers: if line.isEmpty { try endHead() } else { try addHeader(line) }
        case .chunkSize: try beginChunk(line)
        case .trailers: if line.isEmpty { state = .complete } else { try checkTrailer(line) }
        case .body, .chunk, .chunkEnd, .complete: break
        }
    }

    // MARK: Head

    private mutating func begin(_ line: Bytes) throws(HTTPFault) {
        let (method, target, isVersion10) = try HTTPSyntax.requestLine(line)
        (message.method, message.target, message.isVersion10) = (method, Array(target), isVersion10)
        state = .headers
    }

    private mutating func addHeader(_ line: Bytes) throws(HTTPFault) {
        let (name, value) = try HTTPSyntax.field(line)
        if HTTPSyntax.equals(name, "content-length") {
            guard contentLength == nil, !isChunked else { throw Self.twoLengths }
            contentLength = try HTTPSyntax.contentLength(value)
        } else if HTTPSyntax.equals(name, "transfer-encoding") {
            guard contentLength == nil, !isChunked else { throw Self.twoLengths }
            guard HTTPSyntax.equals(value, "chunked"), !message.isVersion10 else {
                throw .malformed("the only Transfer-Encoding is chunked, and it needs HTTP/1.1")
            }
            isChunked = true
        } else if HTTPSyntax.equals(name, "connection") {
            if HTTPSyntax.list(value, contains: "close") { asksToClose = true }
            if HTTPSyntax.list(value, contains: "keep-alive") { asksToKeepAlive = true }
        } else if let field = HTTPFieldName(name) {
            try add(field, String(decoding: value, as: UTF8.self))
        }
    }

    private mutating func add(_ field: HTTPFieldName, _ text: String) throws(HTTPFault) {
        guard message[field] != nil else { return message[field] = text }
        guard field != .host, field != .origin, field != .authorization else { throw .malformed("two \(field) headers") }
        message.append(text, to: field)
    }

    private mutating func endHead() throws(HTTPFault) {
        message.keepsAlive = !asksToClose && (asksToKeepAlive || !message.isVersion10)
        if isChunked || contentLength ?? 0 > bodyBytesMax { widenBody() }
        if let expected = message[.expect], expected.lowercased() != "100-continue" {
            throw HTTPFault(.expectationFailed, "Expect may be 100-continue only", closes: true)
        }
        let length = contentLength ?? 0
        guard length <= bodyBytesMax else { throw bodyTooLarge }
        state = isChunked ? .chunkSize : length > 0 ? .body(bytesLeft: length) : .complete
    }

    // MARK: Body

    /// Some bodies are more than a value.
    private mutating func widenBody() {
        switch String(decoding: message.target.prefix { $0 != UInt8(ascii: "?") }, as: UTF8.self) {
        // A list of entries has room for any one of them.
        case HTTPNodeRequest.entriesPath, HTTPPagesRequest.path: bodyBytesMax += Limits.nameBytesMax + EntryRun.headBytesMax
        case HTTPStandbyRequest.changesPath: bodyBytesMax += Limits.nameBytesMax + 1_024
        // As much as an object of the JSON protocol.
        case "/command": bodyBytesMax = 6 * bodyBytesMax + 1_024
        default: break
        }
    }

    private mutating func beginChunk(_ line: Bytes) throws(HTTPFault) {
        let size = try HTTPSyntax.chunkSize(line)
        guard size <= bodyBytesMax - message.body.count else { throw bodyTooLarge }
        state = size > 0 ? .chunk(bytesLeft: size) : .trailers
    }

    /// - Returns: how many of `count` bytes are still missing.
    private mutating func readBody(_ rest: inout Bytes, upTo count: Int) -> Int {
        let piece = rest.prefix(count)
        rest = rest[piece.endIndex...]
        let needed = message.body.count + piece.count
        // Reserve the announced length only once a part of it has really arrived.
        if let contentLength, message.body.capacity < needed {
            message.body.reserveCapacity(needed >= contentLength / 64 ? contentLength : 4 * needed)
        }
        message.body += UnsafeBufferPointer(rebasing: piece)
        return count - piece.count
    }

    /// Trailers are ignored, unless they contradict the framing.
    private func checkTrailer(_ line: Bytes) throws(HTTPFault) {
        let name = try HTTPSyntax.field(line).name
        if HTTPSyntax.equals(name, "content-length") || HTTPSyntax.equals(name, "transfer-encoding") { throw Self.twoLengths }
    }

    // MARK: Errors

    private static var twoLengths: HTTPFault { .malformed("send one Content-Length or one Transfer-Encoding, not several") }

    private var headTooLarge: HTTPFault {
        state == .requestLine
            ? HTTPFault(.uriTooLong, "the URL is over the limit of \(headBytesMax) bytes: send a value as the body", closes: true)
            : HTTPFault(.headTooLarge, "the head of the request is over the limit of \(headBytesMax) bytes", closes: true)
    }

    private var bodyTooLarge: HTTPFault {
        HTTPFault(.contentTooLarge, "the body is over the limit of \(bodyBytesMax) bytes", closes: true)
    }
}
