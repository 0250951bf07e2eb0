import TorcBase

/// What is kept of a password: scrypt of its SHA-256, which is all that a rule with `#` tells of it.
package struct PasswordHash: Equatable, Sendable {
    package static let saltBytes = 16
    package static let hashBytes = 32
    /// Stands for the costs too: others get another name.
    private static let scheme = "scrypt1"
    package static let cost: (logN: Int, r: Int, p: Int) = (14, 8, 1)

    package let salt: [UInt8]
    package let hash: [UInt8]

    package init(salt: [UInt8], hash: [UInt8]) {
        self.salt = salt
        self.hash = hash
    }

    /// `scrypt1:SALT:HASH`.
    package var text: [UInt8] {
        Array([Array(Self.scheme.utf8), Hex.encode(salt), Hex.encode(hash)].joined(separator: ":".utf8))
    }

    init?(text: ArraySlice<UInt8>) {
        let parts = text.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0].elementsEqual(Self.scheme.utf8), let salt = Hex.decode(parts[1]),
            let hash = Hex.decode(parts[2]), salt.count == Self.saltBytes, hash.count == Self.hashBytes
        else { return nil }
        self.init(salt: salt, hash: hash)
    }
}

/// The cryptography that rules on passwords need.
package protocol PasswordHasher {
    /// SHA-256.
    func digest(of password: [UInt8]) -> [UInt8]
    func newSalt() -> [UInt8]
    /// Takes long. Nil: there is no memory for it.
    func hash(of digest: [UInt8], salt: [UInt8]) -> PasswordHash?
}
