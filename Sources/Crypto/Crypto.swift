import CTorcOpenSSL

/// Hashes, key derivation and randomness, all from OpenSSL. Safe on any thread.
package enum Crypto {
    private static let scryptBytesMax: UInt64 = 256 << 20

    package static func sha256(_ bytes: [UInt8]) -> [UInt8] { make(32) { torc_sha256(bytes, bytes.count, $0) } }

    /// HMAC-SHA-256.
    package static func hmac(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
        make(32) { torc_hmac(key, key.count, bytes, bytes.count, $0) }
    }

    /// HKDF-SHA-256 (RFC 5869). Keys for different purposes tell nothing about each other.
    /// - Parameter secret: not empty.
    package static func hkdf(_ secret: [UInt8], salt: [UInt8] = [], purpose: String, count: Int = 32) -> [UInt8] {
        make(count) { torc_hkdf(secret, secret.count, salt, salt.count, purpose, $0, count) }
    }

    /// scrypt (RFC 7914). It is slow on purpose, so run it beside the loop.
    /// - Returns: nil if the parameters are invalid, or need more than 256 MiB.
    package static func scrypt(_ password: [UInt8], salt: [UInt8], logN: Int, r: Int = 8, p: Int = 1, count: Int = 32) -> [UInt8]?
    {
        guard (1...24).contains(logN), (1...64).contains(r), (1...16).contains(p), (1...1024).contains(count) else { return nil }
        var key = [UInt8](repeating: 0, count: count)
        let isMade = torc_scrypt(
            password, password.count, salt, salt.count, 1 << UInt64(logN), UInt64(r), UInt64(p), scryptBytesMax, &key, count)
        return isMade ? key : nil
    }

    package static func randomBytes(_ count: Int) -> [UInt8] { make(count) { torc_random($0, Int32(count)) } }

    /// The time it takes depends on the lengths only.
    package static func areEqual(_ one: [UInt8], _ other: [UInt8]) -> Bool {
        one.count == other.count && torc_equal(one, other, one.count)
    }

    private static func make(_ count: Int, _ fill: (UnsafeMutablePointer<UInt8>) -> Bool) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        guard fill(&bytes) else { fatalError("OpenSSL lacks memory, randomness or its default provider") }
        return bytes
    }
}
