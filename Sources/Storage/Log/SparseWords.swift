import TorcBase
import TorcModel

/// A short value that consists mostly of small numbers, such as a shard's progress. On disk, do not change: its length (1 byte), then each
/// of its little-endian 64-bit words as a varint. The last word is filled with zeros.
enum SparseWords {
    typealias Bytes = UnsafeRawBufferPointer

    /// The lengths of the values that are written so. A shorter one gains too little.
    static var lengths: ClosedRange<Int> { 64...128 }
    static var encodedBytesMax: Int { 1 + lengths.upperBound / 8 * Varint.bytesMax }

    /// Moves `target` behind what it writes.
    static func write(_ value: Bytes, to target: inout UnsafeMutableRawPointer) {
        target.pack(UInt8(value.count))
        let whole: Int = value.count & ~7
        for offset in stride(from: 0, to: whole, by: 8) { Varint.write(value.littleEndian(at: offset), to: &target) }
        if whole < value.count { Varint.write(value[whole...].reversed().reduce(0) { $0 << 8 | UInt64($1) }, to: &target) }
    }

    /// - Parameter buffer: has room for the longest value.
    /// - Returns: the value, at the start of `buffer`; nil if the bytes are damaged.
    static func read(_ bytes: Bytes, into buffer: UnsafeMutableRawBufferPointer) -> Bytes? {
        guard let count = bytes.first.map(Int.init), lengths.contains(count) else { return nil }
        var offset: Int = 1
        for position in stride(from: 0, to: count, by: 8) {
            guard let word = Varint.read(bytes, at: &offset) else { return nil }
            buffer.storeBytes(of: word.littleEndian, toByteOffset: position, as: UInt64.self)
        }
        return offset == bytes.count ? Bytes(rebasing: buffer[..<count]) : nil
    }
}
