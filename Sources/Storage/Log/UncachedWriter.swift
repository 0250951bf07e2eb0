import CTorcAIO
import Glibc
import TorcBase

/// Writes large batches past the page cache, and waits for the disk. That saves the kernel a fresh page for every 4 KiB.
///
/// Only whole blocks can be written that way, so the partial blocks at both ends go through the cache. The file is the same as after
/// an ordinary write, and needs the same sync.
///
/// Any thread may use it, but only one at a time.
final class UncachedWriter: @unchecked Sendable {
    private static let blockBytes: Int = DirectWriter.blockBytes

    /// Invariant: a byte has the same position within its block here and in the file.
    private let buffer: UnsafeMutableRawBufferPointer

    /// - Parameter bufferBytes: whole blocks.
    init(bufferBytes: Int = 4 << 20) { buffer = .allocate(byteCount: bufferBytes, alignment: Self.blockBytes) }

    deinit { buffer.deallocate() }

    /// Writes the outputs one after another.
    func write(_ outputs: [Output], to file: Int32, at offset: Int) throws(FileSystem.Failure) {
        var start: Int = offset % Self.blockBytes
        var (end, bufferOffset): (Int, Int) = (start, offset - start)
        for piece in outputs.flatMap(\.pieces) {
            var copied: Int = 0
            while copied < piece.count {
                let count: Int = min(piece.count - copied, buffer.count - end)
                piece.withUnsafeBytes { bytes in
                    UnsafeMutableRawBufferPointer(rebasing: buffer[end...])
                        .copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[copied..<copied + count]))
                }
                (copied, end) = (copied + count, end + count)
                guard end == buffer.count else { continue }
                try flush(start..<end, to: file, at: bufferOffset)
                (start, end, bufferOffset) = (0, 0, bufferOffset + buffer.count)
            }
        }
        try flush(start..<end, to: file, at: bufferOffset)
    }

    /// - Parameter bufferOffset: where the start of the buffer belongs in the file.
    private func flush(_ range: Range<Int>, to file: Int32, at bufferOffset: Int) throws(FileSystem.Failure) {
        func write(_ part: Range<Int>) throws(FileSystem.Failure) {
            try FileSystem.write(UnsafeRawBufferPointer(rebasing: buffer[part]), to: file, at: bufferOffset + part.lowerBound)
        }
        let first: Int = (range.lowerBound + Self.blockBytes - 1) & -Self.blockBytes
        let last: Int = range.upperBound & -Self.blockBytes
        guard first < last else { return try write(range) }
        try write(range.lowerBound..<first)
        // A file system may refuse the flag or the alignment. A real failure shows again in the ordinary write.
        let isWritten: Bool = torc_aio_set_direct(file, true) == 0 && (try? write(first..<last)) != nil
        if case let code = torc_aio_set_direct(file, false), code < 0 { throw FileSystem.Failure(code: -code) }
        try write((isWritten ? last : first)..<range.upperBound)
    }
}
