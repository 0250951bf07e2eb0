import CTorcXXHash
import TorcBase

/// A new value of a record, described by how it differs from the value before. It is a view, valid as long as its bytes are.
///
/// On the wire and on disk: do not change. Numbers without a size are varints.
///
///     the version of its log entry, minus that of the base
///     the length of the result
///     a checksum of the result: the low 4 bytes of its XXH3, or its `ContentDigest` (16) if it is a large value
///     runs, each of which begins with its length times 4 plus its `Run` kind:
///         insert    the bytes
///         copy      an offset in the base
///         add       an offset in the base, and a number (2) to add to each little-endian 16-bit word from there on
///
/// `add` is for the pages of collections, where one new item moves the offsets of all later ones by the same amount.
package struct Patch {
    package typealias Bytes = UnsafeRawBufferPointer

    enum Run: Int {
        case insert = 0
        case copy = 1
        case add = 2
    }

    /// The version of the only record that it may be applied to.
    package let base: Version
    /// The length of the result.
    package let count: Int
    /// Of the result, if that is a large value.
    package let digest: ContentDigest?
    private let checksum: UInt32
    private let runs: Bytes

    /// - Parameter version: of the log entry that holds it.
    /// - Returns: nil if the header is damaged.
    package init?(_ bytes: Bytes, of version: Version) {
        var offset: Int = 0
        guard let distance = Varint.read(bytes, at: &offset), distance > 0, distance <= version.rawValue,
            let count = Varint.read(bytes, at: &offset), count <= Limits.valueBytesMax
        else { return nil }
        let isLarge: Bool = count >= Limits.largeValueBytes
        let end: Int = offset + (isLarge ? ContentDigest.bytes : 4)
        guard end <= bytes.count else { return nil }
        base = Version(rawValue: version.rawValue - distance)
        self.count = Int(count)
        digest = isLarge ? ContentDigest(high: bytes.littleEndian(at: offset), low: bytes.littleEndian(at: offset + 8)) : nil
        checksum = bytes.littleEndian(at: offset)
        runs = Bytes(rebasing: bytes[end...])
    }

    static func checksum(of value: Bytes) -> UInt32 {
        UInt32(truncatingIfNeeded: torc_xxh3(value.baseAddress, value.count, 0))
    }

    /// Whether `value` is the result that the leader had.
    package func hasResult(_ value: Bytes) -> Bool {
        value.count == count && (digest.map { $0 == ContentDigest(of: value) } ?? (checksum == Self.checksum(of: value)))
    }

    /// Whether the runs are well formed, add up to `count` and stay within `value`.
    package func fits(_ value: Bytes) -> Bool { forEachRun(over: value) { _, _, _ in } }

    /// Whether the result is `value` itself, as when only the expiry changes.
    package func keeps(_ value: Bytes) -> Bool {
        var isSame: Bool = count == value.count
        return forEachRun(over: value) { offset, source, addend in
            isSame = isSame && addend == 0 && source.baseAddress == value.baseAddress?.advanced(by: offset)
        } && isSame
    }

    /// Writes the `count` bytes of the result.
    /// - Returns: whether it `fits` the value. If not, only some of them were written.
    @discardableResult
    package func apply(to value: Bytes, into target: UnsafeMutableRawPointer) -> Bool {
        forEachRun(over: value) { offset, source, addend in
            guard let start = source.baseAddress else { return }
            guard addend != 0 else { return (target + offset).copyMemory(from: start, byteCount: source.count) }
            var index: Int = 0
            while source.count &- index >= 8 {
                FourWords(at: start + index).adding(addend).store(at: target + offset + index)
                index &+= 8
            }
            while index < source.count {
                let word: UInt16 = source.littleEndian(at: index)
                target.storeBytes(of: (word &+ addend).littleEndian, toByteOffset: offset + index, as: UInt16.self)
                index &+= 2
            }
        }
    }

    /// The result as an array; nil if the patch does not fit.
    package func result(of value: Bytes) -> [UInt8]? {
        guard fits(value) else { return nil }
        return [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            if let start = buffer.baseAddress { apply(to: value, into: UnsafeMutableRawPointer(start)) }
            filled = count
        }
    }

    /// - Returns: false if a run is damaged, or the runs do not add up to `count`.
    @inline(__always)
    private func forEachRun(over value: Bytes, _ body: (_ offset: Int, _ source: Bytes, _ addend: UInt16) -> Void) -> Bool {
        var (offset, written): (Int, Int) = (0, 0)
        while offset < runs.count {
            guard let header = Varint.read(runs, at: &offset), let run = Run(rawValue: Int(header & 3)),
                case let length = Int(header >> 2), length <= count - written
            else { return false }
            var (source, start, addend): (Bytes, Int, UInt16) = (runs, offset, 0)
            if run != .insert {
                guard let position = Varint.read(runs, at: &offset), position <= value.count else { return false }
                (source, start) = (value, Int(position))
            }
            if run == .add {
                guard runs.count - offset >= 2, length.isMultiple(of: 2) else { return false }
                addend = runs.littleEndian(at: offset)
                offset += 2
            }
            guard length <= source.count - start else { return false }
            body(written, Bytes(rebasing: source[start..<(start + length)]), addend)
            if run == .insert { offset += length }
            written += length
        }
        return written == count
    }
}
