import TorcBase
import TorcModel

/// Writes answers. All say that a browser is not to take them for anything but what they are, and to run nothing that stands
/// in them: a value is whatever somebody wrote.
package struct HTTPResponseWriter {
    package static let goOn = Array("HTTP/1.1 100 Continue\r\n\r\n".utf8)

    private var date = HTTPDate()

    package init() {}

    /// - Parameter now: the time of day.
    package mutating func write(_ response: HTTPResponse, to exchange: HTTPExchange, at now: Timestamp, into output: inout Output)
    {
        writeHead(response, exchange, now, length: response.body.count, &output.bytes)
        guard !exchange.isHead, !response.status.isBare else { return }
        if response.body.count >= Limits.largeValueBytes {
            output.append(shared: response.body)
        } else {
            output.bytes += response.body
        }
    }

    /// Answers a GET with a value that is not large, from where that lies.
    package mutating func write(_ value: EntryView, to exchange: HTTPExchange, at now: Timestamp, into output: inout Output) {
        let bytes = value.value
        writeHead(HTTPResponse(.ok, .bytes, version: value.version), exchange, now, length: bytes.count, &output.bytes)
        output.bytes.append(contentsOf: bytes)
    }

    /// - Parameter length: of the body.
    private mutating func writeHead(
        _ response: HTTPResponse, _ exchange: HTTPExchange, _ now: Timestamp, length: Int, _ output: inout [UInt8]
    ) {
        JSONText.append(literal: "HTTP/1.1 ", to: &output)
        JSONNumber.append(UInt64(response.status.rawValue), to: &output)
        output.append(UInt8(ascii: " "))
        JSONText.append(literal: response.status.reason, to: &output)
        JSONText.append(literal: "\r\nDate: ", to: &output)
        date.append(now, to: &output)
        if !response.status.isBare {
            JSONText.append(literal: "\r\nContent-Type: ", to: &output)
            JSONText.append(literal: response.type.text, to: &output)
            if response.type != .events {
                JSONText.append(literal: "\r\nContent-Length: ", to: &output)
                JSONNumber.append(UInt64(length), to: &output)
            }
        }
        if let version = response.version { JSONResponseWriter.write(version, as: "\r\nETag: \"", &output) }
        JSONText.append(literal: "\r\nCache-Control: no-cache\r\nContent-Security-Policy: ", to: &output)
        if let policy = response.policy {
            output += policy.utf8
        } else {
            JSONText.append(literal: "default-src 'none'; sandbox", to: &output)
        }
        JSONText.append(literal: "\r\nX-Content-Type-Options: nosniff\r\n", to: &output)
        writeRest(response, exchange, &output)
        JSONText.append(literal: "\r\n", to: &output)
    }

    private func writeRest(_ response: HTTPResponse, _ exchange: HTTPExchange, _ output: inout [UInt8]) {
        if let allowed = response.allowed { output += "Allow: \(allowed)\r\n".utf8 }
        if let location = response.location { output += "Location: \(location)\r\n".utf8 }
        if let scheme = response.challenge { output += "WWW-Authenticate: \(scheme) realm=\"torc\"\r\n".utf8 }
        if let seen = response.seen {
            JSONText.append(literal: "Torc-Seen: ", to: &output)
            output += seen
            JSONText.append(literal: "\r\n", to: &output)
        }
        if let lag = response.lag {
            JSONText.append(literal: "Torc-Lag: ", to: &output)
            output += "\(lag)\r\n".utf8
        }
        // Without this, nginx holds events back until its buffer is full.
        if response.type == .events { JSONText.append(literal: "X-Accel-Buffering: no\r\n", to: &output) }
        if response.isPassing { JSONText.append(literal: "Retry-After: 1\r\n", to: &output) }
        if let reader = exchange.reader {
            output +=
                """
                Access-Control-Allow-Origin: \(reader)\r
                Access-Control-Allow-Methods: \(HTTPKeyRequest.methods)\r
                Access-Control-Allow-Headers: Content-Type, If-Match, If-None-Match, Torc-Seen, Authorization, X-Requested-With\r
                Access-Control-Expose-Headers: ETag, Retry-After, Torc-Lag, Torc-Seen\r
                Vary: Origin\r\n
                """.utf8
        }
        if !exchange.keepsAlive {
            JSONText.append(literal: "Connection: close\r\n", to: &output)
        } else if exchange.isVersion10 {
            JSONText.append(literal: "Connection: keep-alive\r\n", to: &output)
        }
    }
}
