import Glibc
import TorcBase

/// The calls that the log needs.
extension FileSystem {
    /// A new file, or one made empty, to be written from its beginning on. Its name is synced with the folder.
    static func create(_ path: String) throws(Failure) -> Int32 { try open(path, flags: O_WRONLY | O_CREAT | O_TRUNC) }

    /// A file that is there, to be written over from its beginning on.
    static func openAgain(_ path: String) throws(Failure) -> Int32 { try open(path, flags: O_WRONLY) }

    /// Zeros at the beginning of a file, which is made where there is none; on the disk when this returns.
    /// - Parameter uncached: drop the whole file from the page cache afterwards.
    static func writeZeros(_ count: Int, to path: String, uncached: Bool) throws(Failure) {
        let file: Int32 = try open(path, flags: O_WRONLY | O_CREAT)
        defer { close(file) }
        // Larger writes create larger page cache folios, and every later append and sync walks all blocks of its folio.
        let zeros: [UInt8] = [UInt8](repeating: 0, count: min(count, 64 << 10))
        var rest = count
        while rest > 0 {
            try writeAll(rest < zeros.count ? Array(zeros.prefix(rest)) : zeros, to: file)
            rest -= min(rest, zeros.count)
        }
        try sync(file)
        if uncached { posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED) }
    }

    /// Writes the outputs one after another, in as few calls as it can. A call that ends inside an uncached block makes the kernel
    /// read that block first.
    static func write(_ outputs: [Output], to file: Int32, at offset: Int) throws(Failure) {
        var pieces: [iovec] = []
        for output in outputs {
            output.forEachPiece { pieces.append(iovec(iov_base: .init(mutating: $0.baseAddress), iov_len: $0.count)) }
        }
        // The pieces point into arrays, whose storage stays in place while they live.
        defer { withExtendedLifetime(outputs) {} }
        var (first, offset): (Int, Int) = (0, offset)
        while first < pieces.count {
            var done: Int = pieces[first...].withUnsafeBufferPointer {
                pwritev(file, $0.baseAddress, Int32(min($0.count, piecesPerWriteMax)), offset)
            }
            if done < 0, errno == EINTR { continue }
            if done < 0 { throw .last }
            offset += done
            while first < pieces.count, done >= pieces[first].iov_len {
                done -= pieces[first].iov_len
                first += 1
            }
            guard done > 0 else { continue }
            pieces[first] = iovec(iov_base: pieces[first].iov_base + done, iov_len: pieces[first].iov_len - done)
        }
    }

    static func write(_ bytes: UnsafeRawBufferPointer, to file: Int32, at offset: Int) throws(Failure) {
        var done: Int = 0
        while done < bytes.count {
            let count: Int = pwrite(file, bytes.baseAddress?.advanced(by: done), bytes.count - done, offset + done)
            if count < 0, errno != EINTR { throw .last }
            done += max(count, 0)
        }
    }

    /// Linux's `IOV_MAX`.
    private static let piecesPerWriteMax: Int = 1_024

    /// Nil: there is none.
    static func size(of path: String) -> Int? {
        var status = stat()
        return stat(path, &status) == 0 ? Int(status.st_size) : nil
    }

    static func move(_ path: String, to other: String) throws(Failure) {
        guard Glibc.rename(path, other) == 0 else { throw .last }
    }

    static func close(_ file: Int32) {
        if file >= 0 { Glibc.close(file) }
    }

    /// What was written to it is on the disk when this returns.
    static func sync(_ file: Int32) throws(Failure) {
        guard fdatasync(file) == 0 else { throw .last }
    }

    /// Writes over what lies in the file from `offset` on; on the disk when this returns, the file's size too.
    static func writeAgain(_ bytes: ArraySlice<UInt8>, at offset: Int, of path: String) throws(Failure) {
        let file = try openAgain(path)
        defer { close(file) }
        try bytes.withUnsafeBufferPointer { buffer throws(Failure) in
            try write(UnsafeRawBufferPointer(buffer), to: file, at: offset)
        }
        guard fsync(file) == 0 else { throw .last }
    }

    /// The file's content, at most `bytesMax` of it.
    static func readAll(_ path: String, bytesMax: Int = .max) throws(Failure) -> [UInt8] {
        var bytes: [UInt8] = []
        try read(path, bytesMax: bytesMax, into: &bytes)
        return bytes
    }

    /// As `readAll`, into memory that was used before: fresh pages cost more than the copy does.
    static func read(_ path: String, from offset: Int = 0, bytesMax: Int = .max, into bytes: inout [UInt8]) throws(Failure) {
        let file: Int32 = try open(path, flags: O_RDONLY)
        defer { close(file) }
        var status = stat()
        guard fstat(file, &status) == 0 else { throw .last }
        let size = min(max(Int(status.st_size) - offset, 0), bytesMax)
        // Reading ahead would cache the blocks that direct writes are about to fill.
        if offset + size < status.st_size { posix_fadvise(file, 0, 0, POSIX_FADV_RANDOM) }
        var code: Int32 = 0
        bytes.removeAll(keepingCapacity: size <= bytes.capacity)
        bytes.append(upTo: size) { start in
            var done: Int = 0
            while done < size {
                let count: Int = pread(file, start + done, size - done, off_t(offset + done))
                if count < 0, errno == EINTR { continue }
                if count < 0 { code = errno }
                guard count > 0 else { break }
                done += count
            }
            return done
        }
        guard code == 0 else { throw Failure(code: code) }
    }

    /// Asks the system to bring the file into its cache.
    static func readAhead(_ path: String) {
        guard let file = try? open(path, flags: O_RDONLY) else { return }
        defer { close(file) }
        // One call reads no more than the device's read-ahead window, which may be as small as 128 KiB.
        let step: Int = 128 << 10
        for offset in stride(from: 0, to: size(of: path) ?? 0, by: step) {
            posix_fadvise(file, offset, step, POSIX_FADV_WILLNEED)
        }
    }

    /// Cuts the file off at `size`; on the disk when this returns.
    static func truncate(_ path: String, to size: Int) throws(Failure) {
        let file: Int32 = try open(path, flags: O_WRONLY)
        defer { close(file) }
        guard ftruncate(file, off_t(size)) == 0, fsync(file) == 0 else { throw .last }
    }

    /// One that stays does no harm.
    static func remove(_ path: String) { unlink(path) }
}
