import Glibc
import TorcBackupFiles
import TorcConsole

/// A file, mapped into memory for reading.
final class MappedFile {
    /// A reader calls `release` after about so many bytes, so the file need not fit in memory.
    static let windowBytes: Int = 16 << 20

    let name: String
    let bytes: UnsafeRawBufferPointer

    /// The first `count` bytes of a file.
    init(_ file: BackupFile, count: Int, named name: String) throws(CLIError) {
        let start: UnsafeMutableRawPointer? = count > 0 ? mmap(nil, count, PROT_READ, MAP_SHARED, file.descriptor, 0) : nil
        guard start != MAP_FAILED else { throw BackupFile.failure("cannot read \(name)") }
        (self.name, bytes) = (name, UnsafeRawBufferPointer(start: start, count: count))
    }

    /// A pipe or a compressed file is first unpacked into a temporary file.
    /// - Parameter path: `-` is the standard input.
    convenience init(path: String) throws(CLIError) {
        let file: BackupFile = try BackupFile.read(path)
        let head: [UInt8] = try file.read(Decompressor.pieceBytes)
        let decompressor: Decompressor? = try Decompressor(for: head, of: file.name)
        var status: stat = stat()
        if decompressor == nil, path != "-", fstat(file.descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG {
            try self.init(file, count: Int(status.st_size), named: file.name)
            return
        }
        let copy: BackupFile = try BackupFile.temporary()
        var piece: [UInt8] = head
        while !piece.isEmpty {
            if let decompressor { try decompressor.expand(piece, into: copy) } else { try copy.writeKeepingReserve(piece) }
            piece = try file.read(Decompressor.pieceBytes)
        }
        try decompressor?.finish()
        try self.init(copy, count: max(0, lseek(copy.descriptor, 0, SEEK_END)), named: file.name)
    }

    deinit { if !bytes.isEmpty { munmap(UnsafeMutableRawPointer(mutating: bytes.baseAddress), bytes.count) } }

    /// Gives the pages back. They are read again if they are needed.
    func release(through offset: Int) { madvise(UnsafeMutableRawPointer(mutating: bytes.baseAddress), offset, MADV_DONTNEED) }
}
