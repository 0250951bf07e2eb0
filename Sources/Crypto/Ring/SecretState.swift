/// What a node tells about its secrets: fingerprints only.
package struct SecretState: Equatable, Sendable {
    /// Where they are kept.
    package enum Source: String, Sendable {
        /// They are those that the node was started with.
        case configuration
        /// They were changed since, and survive a restart.
        case folder
        /// They were changed since, and the node has no data folder.
        case memory
    }

    package let source: Source
    /// One or two; the first is in use.
    package let fingerprints: [String]

    package init(_ keyring: Keyring, source: Source) {
        self.source = source
        fingerprints = keyring.secrets.map(\.fingerprint)
    }

    package init?(_ text: String) {
        let words = text.split(separator: " ").map { String($0) }
        guard (2...3).contains(words.count), let source = Source(rawValue: words[0]),
            words.joined().allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber) })
        else { return nil }
        self.source = source
        fingerprints = Array(words.dropFirst())
    }

    package var text: String { ([source.rawValue] + fingerprints).joined(separator: " ") }
}
