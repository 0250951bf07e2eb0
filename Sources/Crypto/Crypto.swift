import CTorcOpenSSL

/// Hashes and key derivation from OpenSSL, and randomness from the kernel. Safe on any thread.
package enum Crypto {
    private static let scryptBytesMax: UInt64 = 256 << 20

    package static func sha256(_ bytes: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: 32)
        torc_sha256(bytes, bytes.count, &digest)
        return digest
    }

    /// Only for protocols that ask for it as a checksum. Nil if OpenSSL is configured without it.
    package static func md5(_ bytes: [UInt8]) -> [UInt8]? {
        var digest: [UInt8] = Array(repeating: 0, count: 16)
        return torc_md5(bytes, bytes.count, &digest) ? digest : nil
    }

    /// HMAC-SHA-256.
    package static func hmac(_ bytes: [UInt8], key: [UInt8]) throws(CryptoError) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: 32)
        guard torc_hmac(key, key.count, bytes, bytes.count, &digest) else { throw CryptoError("HMAC") }
        return digest
    }

    /// HKDF-SHA-256 (RFC 5869). Keys for different purposes tell nothing about each other.
    /// - Parameter secret: not empty.
    package static func hkdf(_ secret: [UInt8], salt: [UInt8] = [], purpose: String, count: Int = 32) throws(CryptoError)
        -> [UInt8]
    {
        var key = [UInt8](repeating: 0, count: count)
        guard torc_hkdf(secret, secret.count, salt, salt.count, purpose, &key, count) else { throw CryptoError("HKDF") }
        return key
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

    /// Fit for keys: on Linux Swift's system generator is getrandom(2).
    package static func randomBytes(_ count: Int) -> [UInt8] {
        let words = (0..<(count + 7) / 8).map { _ in UInt64.random(in: .min ... .max) }
        return words.withUnsafeBytes { Array($0.prefix(count)) }
    }

    /// The time it takes depends on the lengths only.
    package static func areEqual(_ one: [UInt8], _ other: [UInt8]) -> Bool {
        one.count == other.count && torc_equal(one, other, one.count)
    }
}
