import TorcBackupFiles
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel
import TorcSnapshot

/// A file of changes in an archive (docs/reference/backup-format.md#files-of-changes). Do not change its form: another one gets another number.
package struct Segment: Equatable {
    private static let blockBytes: Int = 4 << 20

    /// It is stored in the file too, so that nobody can pass a file off as another.
    package var name: SegmentName
    package var ring: String
    /// The databases that are left out.
    package var skipped: Set<UInt8>
    /// Where the segment before it ends. Empty if there is none.
    package var start: FeedProgress
    /// The content of the snapshot that its name gives. Nil without one, or if 0.3.0 has taken that.
    package var snapshotDigest: ContentDigest?
    package var chunks: [FeedChunk] = []

    package init(name: SegmentName, ring: String, skipped: Set<UInt8>, start: FeedProgress) {
        (self.name, self.ring, self.skipped, self.start) = (name, ring, skipped, start)
    }

    package var end: FeedProgress { chunks.last?.progress ?? start }

    /// Whether it goes on where the other ends, or says that it does not.
    package func continues(_ previous: Segment) -> Bool { start == previous.end || chunks.first?.isStart == true }

    package func write(to file: any ByteSink) throws(CLIError) {
        var (content, count): (ByteWriter, UInt32) = (ByteWriter(), 0)
        func put(_ kind: BackupBlock.Kind) throws(CLIError) {
            try file.write(BackupBlock(kind: kind, number: count, plain: content.bytes).bytes())
            (content, count) = (ByteWriter(), count + 1)
        }
        try file.write(BackupFormat.start(of: BackupFormat.changesNumber))
        content.write(name.description)
        content.write(ring)
        content.write(skipped.sorted())
        content.write(start)
        content.write(snapshotDigest)
        try put(.head)
        for chunk in chunks {
            content.write(chunk)
            if content.count >= Self.blockBytes { try put(.pieces) }
        }
        if content.count > 0 { try put(.pieces) }
        try put(.end)
    }
}

extension Segment {
    /// - Parameter readsChunks: false reads only the head.
    package init(_ name: SegmentName, in folder: String, of store: BackupStore, readsChunks: Bool = true) throws(CLIError) {
        let path: String = BackupStore.path(of: name.description, in: folder)
        let content: DecryptingSource = try store.content(of: store.open(path))
        let format: UInt32 = try BackupFormat.check(content.read(BackupFormat.bytes), of: path)
        guard [BackupFormat.changesNumber, BackupFormat.firstChangesNumber].contains(format) else {
            throw BackupReader.damage(path, 0)
        }
        self.init(name: name, ring: "", skipped: [], start: FeedProgress([]))
        for number in UInt32(0)... {
            let block: BackupBlock = try BackupReader.next(number, content.read, path, ContentDigest.Running())
            if block.kind == .end, number > 0, try content.read(1).isEmpty { return }
            do throws(DecodeError) { try take(block, of: format) } catch { throw BackupReader.damage(path, number) }
            guard readsChunks else { return }
        }
    }

    private mutating func take(_ block: BackupBlock, of format: UInt32) throws(DecodeError) {
        let isCurrent: Bool = format == BackupFormat.changesNumber
        var reader: ByteReader = ByteReader(block.plain)
        guard block.kind == (block.number == 0 ? .head : .pieces) else { throw .invalid("block") }
        if block.kind == .head {
            guard try reader.readString(max: 256) == name.description else { throw .invalid("name") }
            (ring, skipped) = try (reader.readString(max: 256), Set(reader.readBytes(max: Database.count)))
            start = try FeedProgress(from: &reader, hasBranches: isCurrent)
            if isCurrent { snapshotDigest = try reader.readOptional() }
        }
        while !reader.isAtEnd { chunks.append(try FeedChunk(from: &reader, hasBranches: isCurrent)) }
    }
}
