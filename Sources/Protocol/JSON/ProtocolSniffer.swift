/// Decides once, from the first bytes of a connection, what it speaks.
///
/// | first byte that is no white space | protocol |
/// |---|---|
/// | `{`, or what else can begin a JSON text but a letter | JSON (only objects are served) |
/// | a letter | HTTP where a method and a path follow, or `HTTP/1.x` ends the line; else RESP, as a line |
/// | 0xF5, which no text in UTF-8 can contain | a peer |
/// | 0x16 | TLS, inside which the first bytes are judged again |
/// | any other | RESP, which refuses what it is not |
///
/// What begins as HTTP never becomes anything else: `HTTPLine` says why.
package enum ProtocolSniffer {
    package enum Verdict: Equatable, Sendable {
        /// Call again with the same bytes and those that follow.
        case undecided
        case known(ProtocolKind)
    }

    /// The byte that a peer's connection begins with.
    package static let peerMagic: UInt8 = 0xF5
    /// A handshake of TLS.
    private static let tlsMagic: UInt8 = 0x16
    /// The longest first line that is waited for; a longer one is left to RESP to refuse, and white space to JSON.
    package static let firstLineBytesMax = 8 * 1024

    /// - Parameter bytes: everything that has arrived on the connection, but for `blankLines`.
    package static func sniff(_ bytes: Span<UInt8>) -> Verdict {
        let start = endOfBlanks(bytes)
        guard start < bytes.count else { return start < firstLineBytesMax ? .undecided : .known(.json) }
        switch bytes[start] {
        case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: "\""), UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"):
            return .known(.json)
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"):
            return sniffLine(bytes.extracting(start...))
        case peerMagic: return .known(.peer)
        case tlsMagic: return .known(.tls)
        default: return .known(.resp)
        }
    }

    package static func sniff(_ bytes: [UInt8]) -> Verdict { sniff(bytes.span) }

    /// How many bytes the blank lines have that `bytes` begins with: they mean nothing to anybody.
    package static func blankLines(_ bytes: [UInt8]) -> Int {
        var end = endOfBlanks(bytes.span)
        while end > 0, bytes[end - 1] != UInt8(ascii: "\n") { end -= 1 }
        return end
    }

    private static func endOfBlanks(_ bytes: Span<UInt8>) -> Int {
        var end = 0
        while end < bytes.count, JSONText.isWhiteSpace(bytes[end]) { end += 1 }
        return end
    }

    private static func sniffLine(_ bytes: Span<UInt8>) -> Verdict {
        let beginsAsHTTP = HTTPLine.judge(bytes) == .yes
        // `GET /key` is a command too: the end of its line tells.
        if beginsAsHTTP, bytes[0] != UInt8(ascii: "G") { return .known(.http) }
        let limit = min(bytes.count, firstLineBytesMax)
        var end = 0
        while end < limit, bytes[end] != UInt8(ascii: "\n") { end += 1 }
        guard end < limit else { return limit < firstLineBytesMax ? .undecided : .known(beginsAsHTTP ? .http : .resp) }
        if end > 0, bytes[end - 1] == UInt8(ascii: "\r") { end -= 1 }
        return .known(isHTTP(bytes.extracting(0..<end)) ? .http : .resp)
    }

    /// Whether a line ends in ` HTTP/1.x`.
    private static func isHTTP(_ line: Span<UInt8>) -> Bool {
        let suffix: StaticString = " HTTP/1."
        let size = suffix.utf8CodeUnitCount
        guard line.count > size, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(line[line.count - 1])
        else { return false }
        let range = (line.count - 1 - size)..<(line.count - 1)
        return JSONText.equals(line.extracting(range), suffix)
    }
}
