import CTorcBoard
import TorcProtocol

/// The page at `/`: the ring, for who looks at it with a browser (`Sources/Board`).
enum HTTPBoard {
    /// Between these stands what the page's own style and scripts are known by, anew in each answer.
    private static let parts: [[UInt8]] = {
        let mark = Array("%NONCE%".utf8)
        var count = 0
        let page = Array(UnsafeBufferPointer(start: torc_board_page(&count), count: count))
        var parts: [[UInt8]] = []
        var start = 0
        for place in page.indices where page[place] == mark[0] && page[place...].starts(with: mark) {
            parts.append(Array(page[start..<place]))
            start = place + mark.count
        }
        return parts + [Array(page[start...])]
    }()

    static var response: HTTPResponse {
        let nonce = (0..<2).map { _ in String(UInt64.random(in: 1 << 60 ... .max), radix: 16) }.joined()
        return HTTPResponse(page: Array(parts.joined(separator: nonce.utf8)), policy: policy(nonce))
    }

    /// Its own script and style run, and nothing that stands in a key or a value. It may ask other nodes whether they live, to
    /// go on there: which ones will be in the ring then is not known yet.
    private static func policy(_ nonce: String) -> String {
        """
        default-src 'none'; script-src 'nonce-\(nonce)'; style-src 'nonce-\(nonce)'; img-src data:; connect-src 'self' http: \
        https:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'
        """
    }
}
