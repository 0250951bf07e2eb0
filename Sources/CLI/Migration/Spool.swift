import Glibc
import TorcBackupFiles

/// A queue of bytes in a temporary file.
final class Spool {
    private static let bytesPerCheck: Int = 8 << 20

    let file: BackupFile
    /// Offsets in the file. Both return to 0 when all has been taken.
    private(set) var end: Int = 0
    private var start: Int = 0
    private(set) var failure: CLIError?

    init() throws(CLIError) { file = try BackupFile.temporary() }

    var count: Int { end - start }

    /// A failure is thrown by the next call that reads.
    func append(_ bytes: UnsafeRawBufferPointer) {
        if (end + bytes.count) / Self.bytesPerCheck > end / Self.bytesPerCheck { failure = failure ?? file.lackOfSpace }
        var rest: UnsafeRawBufferPointer = bytes
        while !rest.isEmpty, failure == nil {
            let written: Int = pwrite(file.descriptor, rest.baseAddress, rest.count, end)
            if written < 0, errno == EINTR { continue }
            guard written > 0 else { return failure = BackupFile.failure("cannot write \(file.name)") }
            (end, rest) = (end + written, UnsafeRawBufferPointer(rebasing: rest[written...]))
        }
    }

    func check() throws(CLIError) { if let failure { throw failure } }

    func last(_ count: Int) throws(CLIError) -> [UInt8] { try read(max(start, end - count)..<end) }

    func take(atMost count: Int) throws(CLIError) -> [UInt8] {
        let bytes: [UInt8] = try read(start..<min(end, start + count))
        skip(bytes.count)
        return bytes
    }

    func removeLast(_ count: Int) { end -= count }

    func skip(_ count: Int) {
        start += count
        if count > 0, start == end, ftruncate(file.descriptor, 0) == 0 { (start, end) = (0, 0) }
    }

    func read(_ range: Range<Int>) throws(CLIError) -> [UInt8] {
        try check()
        guard lseek(file.descriptor, range.lowerBound, SEEK_SET) >= 0 else {
            throw BackupFile.failure("cannot read \(file.name)")
        }
        return try file.read(range.count)
    }
}
