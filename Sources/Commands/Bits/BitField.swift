import TorcBase
import TorcRedis

/// A number within a string, its highest bit first.
struct BitField {
    enum Overflow { case wrap, saturate, fail }

    let isSigned: Bool
    private let bits: Range<Int>

    /// - Parameters:
    ///   - type: `i1` to `i64`, `u1` to `u63`.
    ///   - offset: in bits; behind a `#` in fields.
    init(type: Bytes, offset: Bytes) throws(RedisFault) {
        isSigned = type.first == UInt8(ascii: "i")
        guard isSigned || type.first == UInt8(ascii: "u"), let width = Bytes(rebasing: type.dropFirst()).integer,
            width >= 1, width <= (isSigned ? 64 : 63)
        else {
            throw RedisFault("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.")
        }
        let inFields = offset.first == UInt8(ascii: "#")
        let (unit, all) = (inFields ? width : 1, 0..<Int64(Limits.valueBytesMax) * 8)
        guard let number = Bytes(rebasing: offset.dropFirst(inFields ? 1 : 0)).integer, all.contains(number),
            all.contains(number * unit)
        else { throw RedisFault("ERR bit offset is not an integer or out of range") }
        bits = Int(number * unit)..<Int(number * unit + width)
    }

    /// The bytes that it lies in.
    var bytes: Range<Int> { bits.lowerBound / 8..<(bits.upperBound + 7) / 8 }

    /// - Parameter window: those bytes.
    func read(from window: Bytes) -> Int {
        wrapped(bits.reduce(0) { number, bit in number << 1 | Int(window[bit >> 3 - bytes.lowerBound] >> (7 - bit & 7)) & 1 })
    }

    func write(_ number: Int, to window: UnsafeMutableRawBufferPointer) {
        for bit in bits {
            let (index, mask): (Int, UInt8) = (bit >> 3 - bytes.lowerBound, 0x80 >> (bit & 7))
            if number >> (bits.upperBound - 1 - bit) & 1 == 1 { window[index] |= mask } else { window[index] &= ~mask }
        }
    }

    /// What it holds in the place of that number; nil: it stays as it is.
    func fit(_ number: Int128, _ overflow: Overflow) -> Int? {
        let cut = wrapped(Int(truncatingIfNeeded: number))
        if Int128(cut) == number || overflow == .wrap { return cut }
        guard overflow == .saturate else { return nil }
        let largest = Int.max >> ((isSigned ? 64 : 63) - bits.count)
        return number > 0 ? largest : isSigned ? ~largest : 0
    }

    private func wrapped(_ number: Int) -> Int {
        let unused = 64 - bits.count
        return isSigned ? (number << unused) >> unused : number & (Int.max >> (unused - 1))
    }
}
