import TorcRedis

/// What names a message, and orders it in its stream.
struct StreamID: Comparable, Hashable {
    static var zero: StreamID { StreamID(0, 0) }
    static var max: StreamID { StreamID(.max, .max) }

    let milliseconds, sequence: UInt64

    init(_ milliseconds: UInt64, _ sequence: UInt64) { (self.milliseconds, self.sequence) = (milliseconds, sequence) }

    /// As `Context.key(of:)` writes it.
    init(key: Bytes) { self.init(key[number: 0], key[number: 1]) }

    static func < (left: StreamID, right: StreamID) -> Bool {
        (left.milliseconds, left.sequence) < (right.milliseconds, right.sequence)
    }

    var next: StreamID? { self == .max ? nil : StreamID(milliseconds + (sequence == .max ? 1 : 0), sequence &+ 1) }
    var previous: StreamID? { self == .zero ? nil : StreamID(milliseconds - (sequence == 0 ? 1 : 0), sequence &- 1) }

    /// - Parameter sequence: where the text has none.
    init?(text: Bytes, sequence: UInt64 = 0) {
        guard text.count < 128 else { return nil }
        let text = text.cut(to: text.firstIndex(of: 0) ?? text.count)
        let dash = text.firstIndex(of: UInt8(ascii: "-")) ?? text.count
        guard let first = Self.number(text.cut(to: dash)),
            let second = dash == text.count ? sequence : Self.number(text.behind(dash + 1))
        else { return nil }
        self.init(first, second)
    }

    /// Redis also takes blanks, a sign and zeros before it.
    private static func number(_ text: Bytes) -> UInt64? {
        if let plain = text.integer { return UInt64(exactly: plain) }
        return UInt64(String(decoding: text.drop { $0 == 0x20 || (9...13).contains($0) }, as: UTF8.self))
    }
}
