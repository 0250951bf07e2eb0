import CTorcZlib
import CTorcZstd
import TorcBackupFiles
import TorcConsole

/// Unpacks gzip or zstd piece by piece. A file may have several members or frames, as parallel compressors write them.
final class Decompressor {
    private enum Codec {
        case gzip(UnsafeMutablePointer<z_stream>)
        case zstd(OpaquePointer)
    }

    static let pieceBytes: Int = 1 << 20

    private let name: String
    private let codec: Codec
    private let output: UnsafeMutableRawBufferPointer
    private var isBetweenFrames: Bool = false

    /// - Returns: nil if `head`, the start of a file, is neither gzip nor zstd.
    init?(for head: [UInt8], of name: String) throws(CLIError) {
        // pzstd begins with a skippable frame.
        let isSkippable: Bool = head.dropFirst().starts(with: [0x2A, 0x4D, 0x18]) && head[0] & 0xF0 == 0x50
        if head.starts(with: [0x1F, 0x8B]) {
            let stream: UnsafeMutablePointer<z_stream> = .allocate(capacity: 1)
            stream.initialize(to: z_stream())
            // 16 selects gzip's framing. If this fails, so does `inflate`.
            inflateInit2_(stream, MAX_WBITS + 16, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
            codec = .gzip(stream)
        } else if head.starts(with: [0x28, 0xB5, 0x2F, 0xFD]) || isSkippable {
            guard let context = ZSTD_createDCtx() else { throw .refused("there is no memory to unpack \(name)") }
            // For `zstd --long=31`.
            ZSTD_DCtx_setParameter(context, ZSTD_d_windowLogMax, 31)
            codec = .zstd(context)
        } else {
            return nil
        }
        (self.name, output) = (name, .allocate(byteCount: Self.pieceBytes, alignment: 1))
    }

    deinit {
        output.deallocate()
        switch codec {
        case .zstd(let context): ZSTD_freeDCtx(context)
        case .gzip(let stream):
            inflateEnd(stream)
            stream.deallocate()
        }
    }

    func expand(_ piece: [UInt8], into file: BackupFile) throws(CLIError) {
        var (rest, mayHaveOutput): (ArraySlice<UInt8>, Bool) = (piece[...], false)
        while true {
            // Block devices and tapes pad a file with zeros.
            if isBetweenFrames { rest = rest.drop { $0 == 0 } }
            guard !rest.isEmpty || mayHaveOutput else { return }
            guard let (read, written) = rest.withUnsafeBytes(step) else { throw failure("is corrupt") }
            try file.writeKeepingReserve(Array(output[..<written]))
            (rest, mayHaveOutput) = (rest.dropFirst(read), written == output.count && !isBetweenFrames)
        }
    }

    func finish() throws(CLIError) { if !isBetweenFrames { throw failure("ends too early") } }

    private func failure(_ what: String) -> CLIError {
        .refused("\(name) cannot be unpacked: its compressed data \(what); copy or compress the file again")
    }

    /// - Returns: nil if the data is corrupt.
    private func step(_ input: UnsafeRawBufferPointer) -> (read: Int, written: Int)? {
        switch codec {
        case .gzip(let stream):
            if isBetweenFrames { inflateReset(stream) }
            stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress?.assumingMemoryBound(to: UInt8.self))
            stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
            (stream.pointee.avail_in, stream.pointee.avail_out) = (UInt32(input.count), UInt32(output.count))
            let status: Int32 = inflate(stream, Z_NO_FLUSH)
            isBetweenFrames = status == Z_STREAM_END
            guard isBetweenFrames || status == Z_OK || status == Z_BUF_ERROR && input.isEmpty else { return nil }
            return (input.count - Int(stream.pointee.avail_in), output.count - Int(stream.pointee.avail_out))
        case .zstd(let context):
            var source: ZSTD_inBuffer = ZSTD_inBuffer(src: input.baseAddress, size: input.count, pos: 0)
            var target: ZSTD_outBuffer = ZSTD_outBuffer(dst: output.baseAddress, size: output.count, pos: 0)
            let status: Int = ZSTD_decompressStream(context, &target, &source)
            isBetweenFrames = status == 0
            return ZSTD_isError(status) == 0 ? (source.pos, target.pos) : nil
        }
    }
}
