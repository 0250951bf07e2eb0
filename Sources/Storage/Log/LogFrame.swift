import CTorcXXHash
import Glibc
import TorcBase

/// A batch as it lies in a segment of the log. Numbers are little endian; on disk, do not change:
///
///      0  checksum, 8 bytes: XXH3 of all that follows, seeded with the segment's salt
///      8  sequence of the batch, 8
///     16  up to which sequence the log was synced when this was written, 8
///     24  length of the changes, 4
///     28  "TORC", 4
///     32  the changes
///
/// The salt keeps bytes that a client chose from being taken for a frame.
struct LogFrame {
    static let headBytes = 32
    private static let magic: [UInt8] = Array("TORC".utf8)

    let sequence: UInt64
    let synced: UInt64
    /// Where the changes are.
    let changes: Range<Int>

    /// - Parameter frame: room for the head, then the changes, less than 4 GiB.
    static func seal(_ frame: inout Output, sequence: UInt64, synced: UInt64, salt: UInt64) {
        let count = UInt32(truncatingIfNeeded: frame.count - headBytes)
        frame.bytes.withUnsafeMutableBytes { buffer in
            buffer.storeBytes(of: sequence.littleEndian, toByteOffset: 8, as: UInt64.self)
            buffer.storeBytes(of: synced.littleEndian, toByteOffset: 16, as: UInt64.self)
            buffer.storeBytes(of: count.littleEndian, toByteOffset: 24, as: UInt32.self)
            for (index, byte) in magic.enumerated() { buffer[28 + index] = byte }
        }
        let sum: UInt64 = checksum(of: frame, salt)
        frame.bytes.withUnsafeMutableBytes { $0.storeBytes(of: sum.littleEndian, as: UInt64.self) }
    }

    /// The frame that begins at `offset`; nil: no whole one does.
    init?(in bytes: [UInt8], at offset: Int, salt: UInt64) {
        let frame: LogFrame? = bytes.withUnsafeBytes { buffer in
            guard offset >= 0, buffer.count - offset >= Self.headBytes,
                (0..<4).allSatisfy({ buffer[offset + 28 + $0] == Self.magic[$0] })
            else { return nil }
            func number(_ at: Int) -> UInt64 { buffer.littleEndian(at: offset + at) }
            let count = Int(number(24) & 0xFFFF_FFFF)
            let start = offset + Self.headBytes
            guard buffer.count - start >= count,
                Self.checksum(buffer, (offset + 8)..<(start + count), salt) == number(0)
            else { return nil }
            return LogFrame(sequence: number(8), synced: number(16), changes: start..<(start + count))
        }
        guard let frame else { return nil }
        self = frame
    }

    /// How many bytes from `offset` on a frame there would take, as far as `bytes` tell. Nil if none can begin there.
    static func claimedBytes(in bytes: [UInt8], at offset: Int) -> Int? {
        guard bytes.count - offset >= headBytes else { return headBytes }
        guard bytes[(offset + 28)...].starts(with: magic) else { return nil }
        return headBytes + Int(bytes.withUnsafeBytes { $0.littleEndian(at: offset + 24) as UInt32 })
    }

    /// The first place at or behind `start` that looks like the head of a frame. What a crash leaves behind the log's end is
    /// megabytes long, and a start searches all of it.
    static func candidate(in bytes: [UInt8], from start: Int) -> Int? {
        bytes.withUnsafeBytes { buffer in
            guard let base = buffer.baseAddress else { return nil }
            var place = start + 28
            while place < buffer.count, let found = memchr(base + place, Int32(magic[0]), buffer.count - place) {
                place = UnsafeRawPointer(found) - base
                if buffer[place...].starts(with: magic) { return place - 28 }
                place += 1
            }
            return nil
        }
    }

    private init(sequence: UInt64, synced: UInt64, changes: Range<Int>) {
        self.sequence = sequence
        self.synced = synced
        self.changes = changes
    }

    private static func checksum(of frame: Output, _ salt: UInt64) -> UInt64 {
        guard frame.hasShared, let state = XXH3_createState() else {
            return frame.whole.withUnsafeBytes { checksum($0, 8..<$0.count, salt) }
        }
        defer { XXH3_freeState(state) }
        XXH3_64bits_reset_withSeed(state, salt)
        var skipped: Int = 8
        frame.forEachPiece { piece in
            torc_xxh3_update(state, piece.baseAddress?.advanced(by: skipped), piece.count - skipped)
            skipped = 0
        }
        return XXH3_64bits_digest(state)
    }

    private static func checksum(_ buffer: UnsafeRawBufferPointer, _ range: Range<Int>, _ salt: UInt64) -> UInt64 {
        let part = UnsafeRawBufferPointer(rebasing: buffer[range])
        return torc_xxh3(part.baseAddress, part.count, salt)
    }
}
