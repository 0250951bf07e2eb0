import TorcBase
import TorcConsole
import TorcCrypto

/// Encrypts the pieces of a temporary file with a random key, which only this process has.
///
/// Invariant: no nonce is used twice. Each piece ends in its own, so pieces can be read in any order.
package final class ScratchCipher {
    private static let nonceBytes: Int = 8

    /// Nil leaves the pieces as they are.
    private let key: SealingKey?
    private var pieceCount: UInt64 = 0

    package init(encrypts: Bool) { key = encrypts ? SealingKey(Crypto.randomBytes(32)) : nil }

    package func seal(_ plain: [UInt8]) throws(CLIError) -> [UInt8] {
        guard let key else { return plain }
        pieceCount += 1
        var nonce: ByteWriter = ByteWriter()
        nonce.write(pieceCount)
        do { return try key.seal(plain, nonce: pieceCount) + nonce.bytes } catch { throw .refused(error.description) }
    }

    package func open(_ piece: [UInt8]) throws(CLIError) -> [UInt8] {
        guard let key else { return piece }
        var end: ByteReader = ByteReader(Array(piece.suffix(Self.nonceBytes)))
        guard let nonce = try? end.readUInt64(), let plain = key.open(Array(piece.dropLast(Self.nonceBytes)), nonce: nonce) else {
            throw .refused("another program has changed a temporary file")
        }
        return plain
    }
}
