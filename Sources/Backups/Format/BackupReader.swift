import TorcBackupFiles
import TorcBase
import TorcConsole
import TorcModel
import TorcRequests
import TorcSnapshot

/// Reads a backup, block by block; whatever is wrong with the bytes is an error that says so.
package struct BackupReader {
    package let head: BackupHead
    package private(set) var configuration: RingConfiguration = RingConfiguration()
    private let name: String
    /// Gives the next so many bytes, fewer only at the end.
    private let read: (Int) throws(CLIError) -> [UInt8]
    private var blocks: UInt32 = 0
    /// What has been read.
    package private(set) var bytes: UInt64 = 0
    /// What its end said; nil: it has not come.
    package private(set) var sum: BackupSum?
    /// For each slot, the history that its version belongs to. It is empty until the end, and in formats before 14.
    private(set) var branches: [Lineage.Branch?] = []
    /// Over the checksums of all blocks so far.
    private let blockChecksums = ContentDigest.Running()

    /// - Parameter name: of the file, for errors.
    init(_ name: String, read: @escaping (Int) throws(CLIError) -> [UInt8]) throws(CLIError) {
        self.name = name
        self.read = read
        let format: UInt32 = try BackupFormat.check(try read(BackupFormat.bytes), of: name)
        guard ![BackupFormat.changesNumber, BackupFormat.firstChangesNumber].contains(format) else {
            throw .refused("\(name) is a part of an archive: name its folder")
        }
        let block = try Self.next(0, read, name, blockChecksums)
        guard block.kind == .head, let head = Self.decode(block.plain) as BackupHead? else { throw Self.damage(name, 0) }
        self.head = head
        blocks = 1
        guard format > BackupFormat.keysOnlyNumber else { return }
        let second: BackupBlock = try Self.next(1, read, name, blockChecksums)
        guard second.kind == .configuration, let saved: RingConfiguration = Self.decode(second.plain) else {
            throw Self.damage(name, 1)
        }
        configuration = saved
        blocks = 2
    }

    /// Names what has been read: once that is all, the file.
    package var digest: ContentDigest { blockChecksums.digest }

    /// The pieces of the next block; nil: that was all.
    package mutating func next() throws(CLIError) -> [SlotPiece]? {
        guard sum == nil else { return nil }
        let block = try Self.next(blocks, read, name, blockChecksums)
        defer { blocks += 1 }
        bytes += UInt64(block.plain.count)
        switch block.kind {
        case .head, .configuration: throw Self.damage(name, blocks)
        case .pieces:
            var reader = ByteReader(block.plain)
            var pieces: [SlotPiece] = []
            while !reader.isAtEnd {
                guard let piece = try? reader.read() as SlotPiece else { throw Self.damage(name, blocks) }
                pieces.append(piece)
            }
            return pieces
        case .end:
            var reader: ByteReader = ByteReader(block.plain)
            sum = try? reader.read()
            while !reader.isAtEnd {
                do { branches.append(try reader.readOptional()) } catch { throw Self.damage(name, blocks) }
            }
            guard sum != nil, [0, Slot.count].contains(branches.count), try read(1).isEmpty else {
                throw Self.damage(name, blocks)
            }
            return nil
        }
    }

    package static func next(
        _ number: UInt32, _ read: (Int) throws(CLIError) -> [UInt8], _ name: String, _ checksums: ContentDigest.Running
    ) throws(CLIError) -> BackupBlock {
        let head = try read(BackupBlock.headBytes)
        guard head.count == BackupBlock.headBytes else { throw BackupFormat.torn(name) }
        guard let count = BackupBlock.restBytes(behind: head) else { throw damage(name, number) }
        let rest = try read(count)
        guard rest.count == count else { throw BackupFormat.torn(name) }
        guard let block = BackupBlock(head: head, rest: rest), block.number == number else { throw damage(name, number) }
        rest.suffix(BackupBlock.checksumBytes).withUnsafeBytes { checksums.add($0) }
        return block
    }

    package static func decode<Value: WireFormat>(_ bytes: [UInt8]) -> Value? {
        var reader = ByteReader(bytes)
        guard let value = try? reader.read() as Value, reader.isAtEnd else { return nil }
        return value
    }

    package static func damage(_ name: String, _ block: UInt32) -> CLIError {
        .refused("\(name) is damaged in block \(block)")
    }
}
