/// The decimal digits of a number, as every text protocol writes them.
package enum Digits {
    /// Of the largest number.
    package static let countMax = 20

    /// - Parameter start: there is room for `countMax` bytes.
    /// - Returns: how many it wrote.
    package static func write(_ number: UInt64, to start: UnsafeMutablePointer<UInt8>) -> Int {
        var (count, high): (Int, UInt64) = (1, number)
        while high >= 10_000 { (count, high) = (count &+ 4, high / 10_000) }
        count &+= high >= 100 ? (high >= 1_000 ? 3 : 2) : high >= 10 ? 1 : 0
        var (rest, place): (UInt64, UnsafeMutablePointer<UInt8>) = (number, start + count)
        while rest >= 10 {
            let pair: UInt8 = UInt8(truncatingIfNeeded: rest % 100)
            (rest, place) = (rest / 100, place - 2)
            (place[0], place[1]) = (UInt8(ascii: "0") | pair / 10, UInt8(ascii: "0") | pair % 10)
        }
        if place > start { start.pointee = UInt8(ascii: "0") | UInt8(truncatingIfNeeded: rest) }
        return count
    }
}

extension [UInt8] {
    /// Appends what `body` writes, without a look at each byte.
    /// - Parameters:
    ///   - count: how many bytes there must be room for.
    ///   - body: gets the place for them, and returns how many it wrote, no more than `count`.
    @inlinable @inline(__always)
    package mutating func append(upTo count: Int, _ body: (UnsafeMutablePointer<UInt8>) -> Int) {
        append(addingCapacity: count) { span in
            span.withUnsafeMutableBufferPointer { buffer, filled in
                if let start = buffer.baseAddress { filled += body(start + filled) }
            }
        }
    }
}
