import CTorcOpenSSL

/// Why TLS could not be set up or has failed, in words that can be shown to a user.
package struct TLSError: Error, Hashable, Sendable, CustomStringConvertible {
    package let text: String

    init(_ text: String) { self.text = text }

    init(_ problem: torc_problem) {
        text = withUnsafeBytes(of: problem) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }

    package var description: String { text }
}
