import TorcBackupFiles
import TorcBase
import TorcConsole
import TorcModel
import TorcRequests
import TorcSnapshot

/// Writes a backup from its beginning to its end. What it keeps in memory is one block.
package struct BackupWriter {
    /// A block is written once it has so much.
    private static let blockBytes = 1 << 20

    private let write: ([UInt8]) throws(CLIError) -> Void
    private var pieces = ByteWriter()
    private var blocks: UInt32 = 0
    package private(set) var sum = BackupSum()
    /// Entries that are neither pages nor in the space of scripts.
    package private(set) var keys: UInt64 = 0
    package private(set) var scripts: UInt64 = 0
    /// What has been written.
    package private(set) var bytes: UInt64 = 0
    private let blockChecksums: ContentDigest.Running = ContentDigest.Running()

    /// As `BackupReader.digest`.
    package var digest: ContentDigest { blockChecksums.digest }

    /// - Parameters:
    ///   - format: tests pass an earlier one.
    ///   - write: puts bytes behind the others.
    init(
        _ head: BackupHead, configuration: RingConfiguration = RingConfiguration(), format: UInt32 = BackupFormat.number,
        write: @escaping ([UInt8]) throws(CLIError) -> Void
    ) throws(CLIError) {
        self.write = write
        try put(BackupFormat.start(of: format))
        try put(.head, head)
        if format > BackupFormat.keysOnlyNumber { try put(.configuration, configuration) }
    }

    /// All slots are about to be written again.
    mutating func restartCounts() { (keys, scripts) = (0, 0) }

    package mutating func add(_ piece: SlotPiece) throws(CLIError) {
        sum.add(piece)
        piece.entries.forEach { entry in
            let space = Space(of: entry.key, in: piece.slot)
            if space == .scripts, Space.isScript(entry.key) { scripts += 1 }
            if space != .scripts, space != .pages { keys += 1 }
        }
        pieces.write(piece)
        if pieces.count >= Self.blockBytes { try flush() }
    }

    /// - Parameter branches: as `BackupReader.branches`.
    package mutating func finish(in branches: [Lineage.Branch?] = []) throws(CLIError) {
        try flush()
        var end: ByteWriter = ByteWriter()
        end.write(sum)
        for branch in branches { end.write(branch) }
        try put(.end, end.bytes)
    }

    private mutating func flush() throws(CLIError) {
        guard pieces.count > 0 else { return }
        try put(.pieces, pieces.bytes)
        pieces = ByteWriter()
    }

    private mutating func put(_ kind: BackupBlock.Kind, _ value: some WireFormat) throws(CLIError) {
        var writer = ByteWriter()
        writer.write(value)
        try put(kind, writer.bytes)
    }

    private mutating func put(_ kind: BackupBlock.Kind, _ plain: [UInt8]) throws(CLIError) {
        let block: [UInt8] = try BackupBlock(kind: kind, number: blocks, plain: plain).bytes()
        block.suffix(BackupBlock.checksumBytes).withUnsafeBytes { blockChecksums.add($0) }
        try put(block)
        blocks += 1
    }

    private mutating func put(_ new: [UInt8]) throws(CLIError) {
        try write(new)
        bytes += UInt64(new.count)
    }
}
