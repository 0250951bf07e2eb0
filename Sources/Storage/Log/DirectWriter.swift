import CTorcAIO
import Glibc
import TorcBase

/// Has the kernel write and sync whole blocks of a file while the caller goes on, one write at a time.
///
/// Any thread may use it, but only one at a time.
final class DirectWriter: @unchecked Sendable {
    /// Offset and length of a write are multiples of this, which is the sector size of current disks.
    static let blockBytes: Int = 4_096
    /// The caller checksums and copies what it writes, so larger writes are better left to another thread.
    static let bytesMax: Int = 128 << 10

    enum Outcome: Equatable {
        case durable
        /// The kernel would have had to wait. Any part of the bytes may have been written.
        case declined
        /// The same, because the file system does not support such writes.
        case unsupported
        case failed(code: Int32)
    }

    /// Lets tests follow the writes and inject faults.
    typealias Observer = @Sendable (_ file: Int32, _ range: Range<Int>, Outcome) -> Outcome

    private let aio: torc_aio
    private let observer: Observer?
    private let buffer: UnsafeMutableRawBufferPointer
    private var latest: (file: Int32, range: Range<Int>) = (-1, 0..<0)

    /// Nil if the kernel or a sandbox refuses asynchronous I/O.
    init?(observer: Observer?) {
        var aio: torc_aio = torc_aio()
        guard torc_aio_open(&aio) == 0 else { return nil }
        (self.aio, self.observer) = (aio, observer)
        buffer = .allocate(byteCount: Self.bytesMax, alignment: Self.blockBytes)
    }

    deinit {
        torc_aio_close(aio)
        buffer.deallocate()
    }

    /// An eventfd that becomes readable when a write has ended.
    var completions: Int32 { aio.completions }

    /// Nil if the file cannot be written directly. The caller closes it.
    static func open(_ path: String) -> Int32? {
        let file: Int32 = torc_aio_open_file(path)
        return file < 0 ? nil : file
    }

    /// Starts to write the batches, which take whole blocks and at most `bytesMax`.
    /// - Returns: nil if the write is under way.
    func start(_ batches: [LogBatch], to file: Int32, at offset: Int) -> Outcome? {
        var count: Int = 0
        for batch in batches {
            batch.output.forEachPiece { piece in
                UnsafeMutableRawBufferPointer(rebasing: buffer[count...]).copyMemory(from: piece)
                count += piece.count
            }
        }
        latest = (file, offset..<offset + count)
        let result: Int32 = torc_aio_write(aio, file, buffer.baseAddress, count, Int64(offset))
        return result == 0 ? nil : result == -EAGAIN ? .declined : .unsupported
    }

    var hasEnded: Bool { torc_aio_has_ended(aio) }

    /// Waits for the write that is under way.
    func finish() -> Outcome {
        let outcome: Outcome = outcome(of: torc_aio_finish(aio))
        return observer?(latest.file, latest.range, outcome) ?? outcome
    }

    private func outcome(of result: Int64) -> Outcome {
        guard result < 0 else { return result == latest.range.count ? .durable : .declined }
        return switch Int32(clamping: -result) {
        case EAGAIN: .declined
        case EINVAL, EOPNOTSUPP: .unsupported
        case let code: .failed(code: code)
        }
    }
}
