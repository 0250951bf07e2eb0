import TorcBase

/// Bytes that last as long as the write, and cost no allocation.
extension Context {
    @inline(__always)
    func room(_ count: Int) -> UnsafeMutableRawPointer { draft.scratch(count).baseAddress.unsafelyUnwrapped }

    /// A copy of one behind the other.
    func joined(_ first: Bytes, _ second: Bytes = .empty) -> Bytes {
        let start = room(first.count + second.count)
        start.setBytes(first)
        (start + first.count).setBytes(second)
        return Bytes(start: start, count: first.count + second.count)
    }

    /// So many of the highest bytes of the word, then the rest.
    @inline(__always)
    func joined(_ count: Int, of word: UInt64, _ rest: Bytes = .empty) -> Bytes {
        let start = room(8 + rest.count)
        start.storeBytes(of: word.bigEndian, as: UInt64.self)
        (start + count).setBytes(rest)
        return Bytes(start: start, count: count + rest.count)
    }

    func decimal(_ number: Int) -> Bytes {
        let start: UnsafeMutablePointer<UInt8> = room(1 + Digits.countMax).assumingMemoryBound(to: UInt8.self)
        let signBytes: Int = number < 0 ? 1 : 0
        start[0] = UInt8(ascii: "-")
        return Bytes(start: start, count: signBytes + Digits.write(UInt64(number.magnitude), to: start + signBytes))
    }

    /// With a zero behind it, for the C library.
    func terminated(_ word: Bytes) -> UnsafePointer<CChar> {
        let start = room(word.count + 1)
        start.setBytes(word)
        (start + word.count).storeBytes(of: 0, as: UInt8.self)
        return UnsafePointer(start.assumingMemoryBound(to: CChar.self))
    }
}
