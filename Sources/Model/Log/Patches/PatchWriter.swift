import Glibc
import TorcBase

/// Finds how a value differs from its base, and writes that as a `Patch`.
///
/// It is made for local edits. It skips the common prefix and suffix. Between them it follows the base at a *shift*, the distance from a byte
/// to its source, and after a difference it tries the shifts that an edit of a page causes. It takes linear time, and much less for
/// values that have nothing in common.
package struct PatchWriter {
    package typealias Bytes = UnsafeRawBufferPointer

    /// A stretch of the value that comes from the base.
    private struct Match {
        var count: Int = 0
        var shift: Int = 0
        var addend: UInt16 = 0
    }

    /// A shorter match costs more than its bytes.
    private static var matchBytesMin: Int { 8 }
    /// The most that a header or a run takes, without inserted bytes.
    private static var overheadBytesMax: Int { 2 * Varint.bytesMax + ContentDigest.bytes }
    /// What `memcmp` gets at a time.
    private static var blockBytes: Int { 256 }
    /// How far from the current shift a search looks.
    private static var searchBytes: Int { 256 }

    private let base: UnsafeRawPointer
    private let baseCount: Int
    private let value: UnsafeRawPointer
    private var target: UnsafeMutableRawPointer
    private let limit: UnsafeMutableRawPointer
    /// The runs so far make this many bytes of the value.
    private var covered: Int = 0

    /// - Parameters:
    ///   - distance: the version of the log entry, minus that of the base.
    ///   - digest: of `value`. A large value must have one, and no other may.
    /// - Returns: the patch, at the start of `buffer`; nil if it does not fit there.
    package static func write(
        _ value: Bytes, digest: ContentDigest?, over base: Bytes, distance: UInt64, to buffer: UnsafeMutableRawBufferPointer
    ) -> Bytes? {
        guard let source = base.baseAddress, let result = value.baseAddress, let start = buffer.baseAddress,
            buffer.count >= overheadBytesMax, (digest != nil) == (value.count >= Limits.largeValueBytes)
        else { return nil }
        var writer: PatchWriter = PatchWriter(
            base: source, baseCount: base.count, value: result, target: start, limit: start + buffer.count)
        Varint.write(distance, to: &writer.target)
        Varint.write(UInt64(value.count), to: &writer.target)
        let checksum: UnsafeMutableRawPointer = writer.target
        writer.target += digest == nil ? 4 : ContentDigest.bytes
        guard writer.writeRuns(count: value.count) else { return nil }
        var field: UnsafeMutableRawPointer = checksum
        if let digest {
            field.pack(digest.high)
            field.pack(digest.low)
        } else {
            field.pack(Patch.checksum(of: value))
        }
        return Bytes(start: start, count: writer.target - start)
    }

    private mutating func writeRuns(count: Int) -> Bool {
        let prefix: Int = base == value ? min(count, baseCount) : equalBytes(from: 0, to: count, shift: 0)
        let lastShift: Int = baseCount - count
        let end: Int = count - equalBytes(before: count, downTo: prefix, shift: lastShift)
        guard write(Match(count: prefix), at: 0) else { return false }
        var (offset, shift): (Int, Int) = (prefix, 0)
        while offset < end {
            guard var match = match(at: offset, before: end, near: shift) else {
                // The steps grow with the difference, and the next match is extended backwards over what they skip.
                offset += 1 + (offset - covered) / 4
                guard min(offset, end) - covered <= limit - target else { return false }
                continue
            }
            let earlier: Int = match.addend == 0 ? equalBytes(before: offset, downTo: covered, shift: match.shift) : 0
            match.count += earlier
            guard write(match, at: offset - earlier) else { return false }
            (offset, shift) = (covered, match.shift)
        }
        return write(Match(count: count - end, shift: lastShift), at: end)
    }

    // MARK: Matching

    /// The longest match of those that are worth trying. A page gains or loses two bytes of offsets with each item.
    private func match(at offset: Int, before end: Int, near shift: Int) -> Match? {
        guard end - offset >= Self.matchBytesMin else { return nil }
        let words: FourWords = FourWords(at: value + offset)
        var best: Match = Match()
        for step in 0..<3 where best.count < 4 * Self.matchBytesMin {
            let shift: Int = shift + (step == 2 ? 2 : -2 * step)
            guard offset + shift >= 0, offset + shift <= baseCount - Self.matchBytesMin,
                let addend = words.commonDifference(from: FourWords(at: base + offset + shift))
            else { continue }
            let count: Int =
                addend == 0
                ? equalBytes(from: offset, to: end, shift: shift) : sumBytes(from: offset, to: end, shift: shift, addend)
            if count > best.count { best = Match(count: count, shift: shift, addend: addend) }
        }
        if best.count > 0 { return best }
        return (32..<48).contains(offset - covered) && end - offset >= 128 ? search(at: offset, before: end, near: shift) : nil
    }

    /// The length of the words from `offset` on that all exceed those of the base by `addend`.
    private func sumBytes(from offset: Int, to end: Int, shift: Int, _ addend: UInt16) -> Int {
        let most: Int = min(end - offset, baseCount - offset - shift) & ~1
        let (left, right): (UnsafeRawPointer, UnsafeRawPointer) = (value + offset, base + offset + shift)
        var count: Int = 0
        while most &- count >= 8, FourWords(at: left + count) == FourWords(at: right + count).adding(addend) { count &+= 8 }
        while count < most,
            (left + count).loadUnaligned(as: UInt16.self).littleEndian
                == (right + count).loadUnaligned(as: UInt16.self).littleEndian &+ addend
        {
            count &+= 2
        }
        return count
    }

    /// For a value with several edits, between which the shift is unknown.
    private func search(at offset: Int, before end: Int, near shift: Int) -> Match? {
        var best: Match = Match()
        var source: Int = max(0, offset + shift - Self.searchBytes)
        while best.count < min(Self.blockBytes, end - offset) {
            // A longer match must agree where the best one ends, so only those eight bytes are looked for.
            let probe: Int = max(0, best.count - 7)
            let last: Int = min(baseCount - 8, offset + shift + Self.searchBytes + probe)
            guard let found = find(value + offset + probe, from: source + probe, through: last) else { break }
            source = found - probe
            let equal: Int = equalBytes(from: offset, to: end, shift: source - offset)
            if equal > best.count { best = Match(count: equal, shift: source - offset) }
            source += 1
        }
        return best.count >= Self.matchBytesMin ? best : nil
    }

    /// Where the base first has these eight bytes. It tests eight positions at a time for the first and the last of them.
    private func find(_ bytes: UnsafeRawPointer, from first: Int, through last: Int) -> Int? {
        let (wanted, ones): (UInt64, UInt64) = (bytes.loadUnaligned(as: UInt64.self).littleEndian, 0x0101_0101_0101_0101)
        let (heads, tails): (UInt64, UInt64) = ((wanted & 0xFF) &* ones, (wanted >> 56) &* ones)
        func word(at position: Int) -> UInt64 { (base + position).loadUnaligned(as: UInt64.self).littleEndian }
        var position: Int = first
        while position &+ 7 <= last {
            let bits: UInt64 = (word(at: position) ^ heads) | (word(at: position &+ 7) ^ tails)
            var candidates: UInt64 = (bits &- ones) & ~bits & (ones << 7)
            while candidates != 0 {
                let candidate: Int = position &+ candidates.trailingZeroBitCount >> 3
                if word(at: candidate) == wanted { return candidate }
                candidates &= candidates &- 1
            }
            position &+= 8
        }
        while position <= last, word(at: position) != wanted { position &+= 1 }
        return position <= last ? position : nil
    }

    private func equalBytes(from offset: Int, to end: Int, shift: Int) -> Int {
        let most: Int = offset + shift < 0 ? 0 : min(end - offset, baseCount - offset - shift)
        guard most > 0 else { return 0 }
        let (left, right): (UnsafeRawPointer, UnsafeRawPointer) = (value + offset, base + offset + shift)
        guard left != right else { return most }
        var count: Int = 0
        while most - count >= 8 {
            let bits: UInt64 = Self.differingBits(left + count, right + count)
            guard bits == 0 else { return count + bits.trailingZeroBitCount / 8 }
            count += 8
            guard count == 16 else { continue }
            while most - count >= Self.blockBytes, memcmp(left + count, right + count, Self.blockBytes) == 0 {
                count += Self.blockBytes
            }
        }
        while count < most, (left + count).load(as: UInt8.self) == (right + count).load(as: UInt8.self) { count += 1 }
        return count
    }

    private func equalBytes(before end: Int, downTo start: Int, shift: Int) -> Int {
        let most: Int = min(end - start, end + shift)
        guard most > 0 else { return 0 }
        let (left, right): (UnsafeRawPointer, UnsafeRawPointer) = (value + end, base + end + shift)
        var count: Int = 0
        while most - count >= Self.blockBytes,
            memcmp(left - count - Self.blockBytes, right - count - Self.blockBytes, Self.blockBytes) == 0
        {
            count += Self.blockBytes
        }
        while most - count >= 8 {
            let bits: UInt64 = Self.differingBits(left - count - 8, right - count - 8)
            guard bits == 0 else { return count + bits.leadingZeroBitCount / 8 }
            count += 8
        }
        while count < most, (left - count - 1).load(as: UInt8.self) == (right - count - 1).load(as: UInt8.self) { count += 1 }
        return count
    }

    @inline(__always)
    private static func differingBits(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> UInt64 {
        (left.loadUnaligned(as: UInt64.self) ^ right.loadUnaligned(as: UInt64.self)).littleEndian
    }

    // MARK: Writing

    /// Inserts the bytes up to `offset`, and then writes the match, which may be empty.
    /// - Returns: false if the buffer is full.
    private mutating func write(_ match: Match, at offset: Int) -> Bool {
        let inserted: Int = offset - covered
        guard inserted + Self.overheadBytesMax <= limit - target else { return false }
        if inserted > 0 {
            Varint.write(UInt64(inserted << 2 | Patch.Run.insert.rawValue), to: &target)
            target.copyMemory(from: value + covered, byteCount: inserted)
            target += inserted
        }
        covered = offset + match.count
        guard match.count > 0 else { return true }
        let run: Patch.Run = match.addend == 0 ? .copy : .add
        Varint.write(UInt64(match.count << 2 | run.rawValue), to: &target)
        Varint.write(UInt64(offset + match.shift), to: &target)
        if run == .add { target.pack(match.addend) }
        return true
    }
}
