import CTorcBoard
import TorcProtocol

/// The dashboard at `/` (`Sources/Board`).
enum HTTPBoard {
    /// The page, split at the placeholders for the nonce, which is new in each response.
    private static let parts: [[UInt8]] = {
        let mark = Array("%NONCE%".utf8)
        var count = 0
        let page: [UInt8] = minified(Array(UnsafeBufferPointer(start: torc_board_page(&count), count: count)))
        var parts: [[UInt8]] = []
        var start = 0
        for place in page.indices where page[place] == mark[0] && page[place...].starts(with: mark) {
            parts.append(Array(page[start..<place]))
            start = place + mark.count
        }
        return parts + [Array(page[start...])]
    }()

    /// Drops indentation, blank lines and lines that are only a comment. So no string in the page's sources may span lines.
    private static func minified(_ source: [UInt8]) -> [UInt8] {
        let newline: UInt8 = UInt8(ascii: "\n")
        let lines: [ArraySlice<UInt8>] = source.split(separator: newline).map { $0.drop { $0 == UInt8(ascii: " ") } }
        return lines.filter { !$0.isEmpty && !isComment($0) }.flatMap { $0 + [newline] }
    }

    private static func isComment(_ line: ArraySlice<UInt8>) -> Bool {
        guard line.starts(with: "/*".utf8) else { return line.starts(with: "//".utf8) }
        return line.indices.first { line[$0...].starts(with: "*/".utf8) } == line.endIndex - 2
    }

    static var response: HTTPResponse {
        let nonce = (0..<2).map { _ in String(UInt64.random(in: 1 << 60 ... .max), radix: 16) }.joined()
        return HTTPResponse(page: Array(parts.joined(separator: nonce.utf8)), policy: policy(nonce))
    }

    /// The content security policy. Only the page's own script and style run, never the contents of a key or value. The page may
    /// connect to any host, since it fails over to nodes that may not have joined yet.
    private static func policy(_ nonce: String) -> String {
        """
        default-src 'none'; script-src 'nonce-\(nonce)'; style-src 'nonce-\(nonce)'; img-src data:; connect-src 'self' http: \
        https:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'
        """
    }
}
