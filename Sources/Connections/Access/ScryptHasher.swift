import TorcCrypto
import TorcRedis

/// The hashes called `scrypt1`: N = 16,384, r = 8, p = 1, which takes 16 MiB. They are on disk: do not change that.
package struct ScryptHasher: PasswordHasher {
    package func digest(of password: [UInt8]) -> [UInt8] { Crypto.sha256(password) }

    package init() {}

    package func newSalt() -> [UInt8] { Crypto.randomBytes(PasswordHash.saltBytes) }

    package func hash(of digest: [UInt8], salt: [UInt8]) -> PasswordHash? {
        Crypto.scrypt(
            digest, salt: salt, logN: PasswordHash.cost.logN, r: PasswordHash.cost.r, p: PasswordHash.cost.p,
            count: PasswordHash.hashBytes
        ).map {
            PasswordHash(salt: salt, hash: $0)
        }
    }

    /// Takes just as long for an unknown user or a user without a password.
    package func verdict(on digest: [UInt8], of user: User?) -> LoginQueue.Verdict {
        let passwords = user?.passwords ?? []
        var verdict = LoginQueue.Verdict.wrong
        for salt in passwords.isEmpty ? [newSalt()] : user?.salts ?? [] {
            guard let tried = hash(of: digest, salt: salt) else { return .busy }
            for password in passwords where Crypto.areEqual(password.hash, tried.hash) { verdict = .right(password) }
        }
        return verdict
    }
}
