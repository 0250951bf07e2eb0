import Glibc
import TorcConsole
import TorcCrypto

/// The keys of a key file, one on each line. The first encrypts, and all decrypt, so older backups stay readable after a change.
package struct BackupKeys {
    package static let variable: String = "TORC_BACKUP_KEY_FILE"
    /// Of a fingerprint in hexadecimal.
    static let fingerprintBytes: Int = 16

    package let path: String
    private let secrets: [RingSecret]

    package init(_ secret: RingSecret, _ older: [RingSecret] = [], from path: String) {
        (self.path, secrets) = (path, [secret] + older)
    }

    /// - Parameter path: empty for that of the variable. The result is nil if that is not set either.
    package init?(file path: String) throws(CLIError) {
        let file: PrivateFile = PrivateFile(path.isEmpty ? getenv(Self.variable).map { String(cString: $0) } ?? "" : path)
        guard !file.path.isEmpty else { return nil }
        let advice: String = "make one with torc secret new FILE"
        // The path is not repeated, since it may be the key itself.
        guard file.exists else { throw .refused("the key file does not exist: \(advice)") }
        var secrets: [RingSecret?] = []
        do {
            for line in try file.lines() where line.first != UInt8(ascii: "#") { secrets.append(try RingSecret(line)) }
        } catch { throw .refused("cannot read the key file: \(error)") }
        let valid: [RingSecret] = secrets.compactMap { $0?.isPlain == false ? $0 : nil }
        guard let first = valid.first, valid.count == secrets.count else {
            throw .refused("\(file.path) is no key file, which has a key of 32 to 256 random characters on each line: \(advice)")
        }
        self.init(first, Array(valid.dropFirst()), from: file.path)
    }

    package var fingerprints: [String] { secrets.map(\.fingerprint) }

    /// Each file has a key of its own, so the nonces of all can start at zero.
    /// - Returns: nil if the key file lacks that key.
    func fileKey(of fingerprint: String, salt: [UInt8]) throws(CLIError) -> SealingKey? {
        guard let secret = secrets.first(where: { $0.fingerprint == fingerprint }) else { return nil }
        do { return SealingKey(try Crypto.hkdf(Array(secret.text.utf8), salt: salt, purpose: "torc 1 backup")) } catch {
            throw .refused(error.description)
        }
    }
}
