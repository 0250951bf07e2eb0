import TorcConsole
import TorcCrypto

/// The content of a backup, which is encrypted if and only if there are keys.
package final class DecryptingSource {
    private let source: any ByteSource
    private var header: [UInt8]
    private var key: SealingKey?
    private var unread: ArraySlice<UInt8> = []
    private var chunkCount: UInt64 = 0
    private var isAtEnd: Bool = false

    package init(from source: any ByteSource, with keys: BackupKeys?) throws(CLIError) {
        (self.source, header) = (source, try source.read(BackupFormat.bytes))
        guard header == BackupFormat.start(of: BackupFormat.encryptedNumber) else {
            _ = try BackupFormat.check(header, of: source.name)
            // Otherwise anyone who can write to the store could put a file of their own in its place.
            guard keys == nil else {
                throw .key("\(source.name) is not encrypted: if you trust it, leave out -key-file and \(BackupKeys.variable)")
            }
            unread = header[...]
            return
        }
        header += try source.read(Envelope.headerBytes - header.count)
        guard header.count == Envelope.headerBytes else { throw BackupFormat.torn(source.name) }
        let fingerprint: String = String(
            decoding: header.dropFirst(BackupFormat.bytes).dropLast(Envelope.saltBytes), as: UTF8.self)
        guard fingerprint.allSatisfy(\.isHexDigit) else { throw .refused("\(source.name) is damaged at its beginning") }
        guard let keys else { throw .key("\(source.name) is encrypted with the key \(fingerprint): name it with -key-file") }
        key = try keys.fileKey(of: fingerprint, salt: header.suffix(Envelope.saltBytes))
        guard key != nil else {
            let known: String = keys.fingerprints.joined(separator: ", ")
            throw .key("\(source.name) is encrypted with the key \(fingerprint), but \(keys.path) has \(known): add that key")
        }
    }

    /// So many bytes, and fewer only at the end.
    package func read(_ count: Int) throws(CLIError) -> [UInt8] {
        var bytes: [UInt8] = []
        while true {
            let piece: ArraySlice<UInt8> = unread.prefix(count - bytes.count)
            bytes += piece
            unread = unread.dropFirst(piece.count)
            guard bytes.count < count, !isAtEnd else { return bytes }
            guard let key else { return bytes.isEmpty ? try source.read(count) : bytes + (try source.read(count - bytes.count)) }
            unread = try nextChunk(key)[...]
        }
    }

    private func nextChunk(_ key: SealingKey) throws(CLIError) -> [UInt8] {
        let sealedBytes: Int = Envelope.chunkBytes + SealingKey.tagBytes
        let sealed: [UInt8] = try source.read(sealedBytes)
        let isLast: Bool = sealed.count < sealedBytes
        guard let plain = key.open(sealed, nonce: Envelope.nonce(ofChunk: chunkCount, isLast: isLast), header: header) else {
            let offset: UInt64 = UInt64(Envelope.headerBytes) + chunkCount * UInt64(sealedBytes)
            throw .refused("\(source.name) is \(isLast ? "cut short or " : "")damaged after byte \(offset)")
        }
        (chunkCount, isAtEnd) = (chunkCount + 1, isLast)
        return plain
    }
}

extension CLIError {
    fileprivate static func key(_ message: String) -> CLIError { CLIError(message: message, code: .usage, isAboutKey: true) }
}
