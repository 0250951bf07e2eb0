import TorcConsole
import TorcCrypto

/// Writes a backup into an `Envelope`.
final class EncryptingSink: ByteSink {
    private let sink: any ByteSink
    private let header: [UInt8]
    private let key: SealingKey
    private var unsealed: [UInt8] = []
    private var chunkCount: UInt64 = 0

    init(to sink: any ByteSink, with keys: BackupKeys) throws(CLIError) {
        let (fingerprint, salt): (String, [UInt8]) = (keys.fingerprints[0], Crypto.randomBytes(Envelope.saltBytes))
        guard let key = try keys.fileKey(of: fingerprint, salt: salt) else { throw .refused("\(keys.path) has no key") }
        (self.sink, self.key) = (sink, key)
        header = BackupFormat.start(of: BackupFormat.encryptedNumber) + Array(fingerprint.utf8) + salt
        try sink.write(header)
    }

    /// The size of a file with so many bytes of content.
    static func size(for count: UInt64) -> UInt64 {
        UInt64(Envelope.headerBytes) + count + (count / UInt64(Envelope.chunkBytes) + 1) * UInt64(SealingKey.tagBytes)
    }

    var name: String { sink.name }

    func write(_ bytes: [UInt8]) throws(CLIError) {
        var rest: ArraySlice<UInt8> = bytes[...]
        while case let missing = Envelope.chunkBytes - unsealed.count, rest.count >= missing {
            unsealed += rest.prefix(missing)
            rest = rest.dropFirst(missing)
            try seal(isLast: false)
        }
        unsealed += rest
    }

    func finish() throws(CLIError) {
        try seal(isLast: true)
        try sink.finish()
    }

    func discard() { sink.discard() }

    private func seal(isLast: Bool) throws(CLIError) {
        let sealed: [UInt8]
        do { sealed = try key.seal(unsealed, nonce: Envelope.nonce(ofChunk: chunkCount, isLast: isLast), header: header) } catch {
            throw .refused(error.description)
        }
        chunkCount += 1
        unsealed.removeAll(keepingCapacity: true)
        try sink.write(sealed)
    }
}
