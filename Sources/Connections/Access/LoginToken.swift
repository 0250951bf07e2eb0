import TorcBase
import TorcCrypto
import TorcRedis

/// A bearer token for HTTP clients: `torc1.USER.END.SIGNATURE`. Nodes keep no state for it.
///
/// It is signed with the ring's key, and the signature covers the hash of the password that it was issued for. So it is valid at
/// every node until it expires or that password is removed.
package struct LoginToken {
    package static let lifeSeconds: UInt64 = 12 * 3_600
    private static let scheme = Array("torc1".utf8)

    package let user: [UInt8]
    /// In seconds since 1970.
    package let end: UInt64
    private var signature: [UInt8] = []

    package init(for login: Login, in book: UserBook, at seconds: UInt64) throws(CryptoError) {
        (user, end) = (login.user, seconds + Self.lifeSeconds)
        signature = try signature(with: login.proof, in: book)
    }

    package init?(text: [UInt8]) {
        let parts = text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 4, parts[0].elementsEqual(Self.scheme), let user = Hex.decode(parts[1]),
            let end = UInt64(parts[2].text), let signature = Hex.decode(parts[3])
        else { return nil }
        (self.user, self.end, self.signature) = (user, end, signature)
    }

    package var text: [UInt8] { head + Hex.encode(signature) }

    /// Returns nil if the token is invalid or has expired.
    package func login(in book: UserBook, at seconds: UInt64) -> Login? {
        guard seconds < end, let owner = book[user], owner.isOn else { return nil }
        guard owner.needsPassword else { return Login(user: user, proof: nil) }
        let proof = try? owner.passwords.first { Crypto.areEqual(try signature(with: $0, in: book), signature) }
        return proof.map { Login(user: user, proof: $0) }
    }

    private var head: [UInt8] { Array([Self.scheme, Hex.encode(user), Array("\(end)".utf8), []].joined(separator: ".".utf8)) }

    private func signature(with proof: PasswordHash?, in book: UserBook) throws(CryptoError) -> [UInt8] {
        try Crypto.hmac(head + (proof?.hash ?? []), key: book.tokenKey)
    }
}
