import TorcBase
import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol

/// Requests of HTTP, each of which is answered in its turn.
extension ServerLine {
    /// - Parameter body: nil: it has none.
    package func ask(_ method: String, _ target: String, _ body: [UInt8]? = nil) throws(CLIError) {
        let length = body.map { "Content-Length: \($0.count)\r\n" } ?? ""
        let head: [UInt8] = Array("\(method) \(target) HTTP/1.1\r\nHost: localhost\r\n\(login)\(length)\r\n".utf8)
        guard let body, body.count >= Limits.largeValueBytes else { return try send(head + (body ?? [])) }
        post(head)
        try send(body)
    }

    /// - Returns: the body of an answer that succeeded; nil: `410 Gone`.
    /// - Parameter reportsDenial: throw `denied` for a 403, instead of `refused`.
    package func readAnswer(reportsDenial: Bool = false) throws(CLIError) -> [UInt8]? {
        let words = String(decoding: try readLine(), as: UTF8.self).split(separator: " ")
        guard words.count >= 2, words[0].hasPrefix("HTTP/"), let status = Int(words[1]) else {
            throw .refused("the server does not speak HTTP: it is no node of Torc")
        }
        var length = 0
        var isPassing = false
        while case let field = String(decoding: try readLine(), as: UTF8.self), !field.isEmpty {
            let parts = field.split(separator: ":", maxSplits: 1)
            if parts.count == 2, parts[0].lowercased() == "content-length" {
                length = Int(parts[1].drop { $0 == " " }) ?? -1
            }
            if parts.first?.lowercased() == "retry-after" { isPassing = true }
        }
        guard (0...(1 << 30)).contains(length) else { throw .unreachable("a server sent an answer without a length") }
        let body = try read(length)
        switch status {
        case 200, 204: return body
        case 410: return nil
        case 403 where reportsDenial: throw .denied(Self.reason(body))
        // Else there is no room for more.
        case 503 where !isPassing: throw CLIError(message: Self.reason(body), code: .unavailable)
        // The password may have changed, and its file with it.
        case 401, 503, 504: throw .unreachable(Self.reason(body))
        default: throw .refused(Self.reason(body))
        }
    }

    private static func reason(_ body: [UInt8]) -> String {
        if case .string(let reason)? = JSONReader.read(body)?["error"] { return reason }
        return String(decoding: VisibleText.lines(body), as: UTF8.self)
    }
}
