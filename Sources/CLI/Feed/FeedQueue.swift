import TorcBackupFiles
import TorcBase
import TorcFeed

/// Chunks of the feed that wait in a temporary file.
final class FeedQueue {
    private let spool: Spool
    private let cipher: ScratchCipher
    private let awaitsPoints: Bool
    /// The size of the latest chunks, which may not be taken yet.
    private var withheldBytes: Int = 0

    /// - Parameter awaitsPoints: true gives out a chunk only once the next consistent point is queued too, and never if a gap comes first.
    init(encrypts: Bool = false, awaitsPoints: Bool = false) throws(CLIError) {
        (spool, cipher, self.awaitsPoints) = (try Spool(), ScratchCipher(encrypts: encrypts), awaitsPoints)
    }

    func add(_ chunk: FeedChunk) throws(CLIError) {
        var (body, length): (ByteWriter, ByteWriter) = (ByteWriter(reserving: chunk.records.count + 1_024), ByteWriter())
        body.write(chunk)
        let stored: [UInt8] = try cipher.seal(body.bytes)
        length.write(UInt32(stored.count))
        if chunk.isStart { spool.removeLast(withheldBytes) }
        for bytes in [length.bytes, stored] { bytes.withUnsafeBytes(spool.append) }
        let isWithheld: Bool = awaitsPoints && !chunk.isStart && chunk.point?.isConsistent != true
        withheldBytes = isWithheld ? withheldBytes + length.count + stored.count : 0
        try spool.check()
    }

    /// - Returns: the encoded chunk; nil if none is ready.
    func take() throws(CLIError) -> [UInt8]? {
        guard spool.count > withheldBytes else { return nil }
        var length: ByteReader = ByteReader(try spool.take(atMost: 4))
        return try cipher.open(spool.take(atMost: Int((try? length.readUInt32()) ?? 0)))
    }
}
