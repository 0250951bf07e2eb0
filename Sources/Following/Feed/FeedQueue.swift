import TorcBackupFiles
import TorcBase
import TorcConsole
import TorcFeed

/// Chunks of the feed that wait in temporary files.
package final class FeedQueue {
    private var spool: Spool
    /// Chunks that come before those of `spool`. A spool frees its space only when it is empty, which a busy queue may never be.
    private var earlier: Spool?
    private let fileBytes: Int
    private let cipher: ScratchCipher
    private let awaitsPoints: Bool
    /// The size of the latest chunks, which may not be taken yet.
    private var withheldBytes: Int = 0
    /// The size of the chunks after the latest one that `isStart`.
    private var bytesAfterStart: Int = 0

    /// - Parameter awaitsPoints: true gives out a chunk only once the next consistent point is queued too, and never if a gap comes first.
    package init(encrypts: Bool = false, awaitsPoints: Bool = false, fileBytes: Int = 64 << 20) throws(CLIError) {
        (spool, cipher, self.awaitsPoints) = (try Spool(), ScratchCipher(encrypts: encrypts), awaitsPoints)
        self.fileBytes = fileBytes
    }

    /// The space that its files take.
    var storedBytes: Int { spool.end + (earlier?.end ?? 0) }

    var waitingBytes: Int { spool.count + (earlier?.count ?? 0) }

    /// True if chunks are ready, and all of them continue the one that was taken last.
    var continuesWithoutGap: Bool { waitingBytes > withheldBytes && waitingBytes <= bytesAfterStart }

    package func add(_ chunk: FeedChunk) throws(CLIError) {
        var (body, length): (ByteWriter, ByteWriter) = (ByteWriter(reserving: chunk.records.count + 1_024), ByteWriter())
        body.write(chunk)
        let stored: [UInt8] = try cipher.seal(body.bytes)
        length.write(UInt32(stored.count))
        if chunk.isStart { spool.removeLast(withheldBytes) }
        for bytes in [length.bytes, stored] { bytes.withUnsafeBytes(spool.append) }
        let isWithheld: Bool = awaitsPoints && !chunk.isStart && chunk.point?.isConsistent != true
        withheldBytes = isWithheld ? withheldBytes + length.count + stored.count : 0
        bytesAfterStart = chunk.isStart ? 0 : bytesAfterStart + length.count + stored.count
        try spool.check()
        if !isWithheld, earlier == nil, spool.end >= fileBytes { earlier = exchange(&spool, with: try Spool()) }
    }

    /// - Returns: the encoded chunk; nil if none is ready.
    package func take() throws(CLIError) -> [UInt8]? {
        guard earlier != nil || spool.count > withheldBytes else { return nil }
        let first: Spool = earlier ?? spool
        defer { if first.count == 0 { earlier = nil } }
        var length: ByteReader = ByteReader(try first.take(atMost: 4))
        return try cipher.open(first.take(atMost: Int((try? length.readUInt32()) ?? 0)))
    }
}
