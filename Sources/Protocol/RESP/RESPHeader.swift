/// The first line of a RESP2 or RESP3 reply. `RESPTokens` and `RedisReply` are both built on it.
package enum RESPHeader {
    case null, nullArray
    /// An integer or a double, as it is written.
    case number(ArraySlice<UInt8>)
    case status(ArraySlice<UInt8>)
    case error(ArraySlice<UInt8>)
    /// With the number of bytes that follow.
    case bulk(Int), verbatim(Int)
    /// With the number of values or pairs that follow. Sets and pushes count as arrays.
    case array(Int), map(Int)

    /// - Parameter line: without its CRLF.
    package init?(_ line: ArraySlice<UInt8>) {
        guard let kind = line.first.map(Unicode.Scalar.init) else { return nil }
        let rest: ArraySlice<UInt8> = line.dropFirst()
        switch (kind, Self.length(rest)) {
        case ("$", let count?): self = .bulk(count)
        case ("*", let count?), ("~", let count?), (">", let count?): self = .array(count)
        case ("%", let count?): self = .map(count)
        case ("=", let count?): self = .verbatim(count)
        case (":", _), (",", _): self = .number(rest)
        case ("+", _): self = .status(rest)
        case ("-", _): self = .error(rest)
        case ("_", _): self = .null
        case ("$", nil) where rest.elementsEqual("-1".utf8): self = .null
        case ("*", nil) where rest.elementsEqual("-1".utf8): self = .nullArray
        default: return nil
        }
    }

    private static func length(_ digits: ArraySlice<UInt8>) -> Int? {
        guard (1...18).contains(digits.count), digits.allSatisfy({ $0 &- 0x30 < 10 }) else { return nil }
        return digits.reduce(0) { $0 * 10 + Int($1 - 0x30) }
    }
}
