import Glibc

/// A queue of bytes in a temporary file.
package final class Spool {
    private static let bytesPerCheck: Int = 8 << 20

    package let file: BackupFile
    /// Offsets in the file. Both return to 0 when all has been taken.
    package private(set) var end: Int = 0
    private var start: Int = 0
    package private(set) var failure: CLIError?

    package init(in folder: String? = nil) throws(CLIError) { file = try BackupFile.temporary(in: folder) }

    package var count: Int { end - start }

    /// A failure is thrown by the next call that reads.
    package func append(_ bytes: UnsafeRawBufferPointer) {
        if (end + bytes.count) / Self.bytesPerCheck > end / Self.bytesPerCheck { failure = failure ?? file.lackOfSpace }
        var rest: UnsafeRawBufferPointer = bytes
        while !rest.isEmpty, failure == nil {
            let written: Int = pwrite(file.descriptor, rest.baseAddress, rest.count, end)
            if written < 0, errno == EINTR { continue }
            guard written > 0 else { return failure = BackupFile.failure("cannot write \(file.name)") }
            (end, rest) = (end + written, UnsafeRawBufferPointer(rebasing: rest[written...]))
        }
    }

    package func check() throws(CLIError) { if let failure { throw failure } }

    package func last(_ count: Int) throws(CLIError) -> [UInt8] { try read(max(start, end - count)..<end) }

    package func take(atMost count: Int) throws(CLIError) -> [UInt8] {
        let bytes: [UInt8] = try read(start..<min(end, start + count))
        skip(bytes.count)
        return bytes
    }

    package func removeLast(_ count: Int) { end -= count }

    package func skip(_ count: Int) {
        start += count
        if count > 0, start == end, ftruncate(file.descriptor, 0) == 0 { (start, end) = (0, 0) }
    }

    package func read(_ range: Range<Int>) throws(CLIError) -> [UInt8] {
        try check()
        guard lseek(file.descriptor, range.lowerBound, SEEK_SET) >= 0 else {
            throw BackupFile.failure("cannot read \(file.name)")
        }
        return try file.read(range.count)
    }
}
