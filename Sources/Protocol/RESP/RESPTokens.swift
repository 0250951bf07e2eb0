/// Reads replies token by token. It builds no tree, so a long reply takes no memory beyond its bytes.
package struct RESPTokens {
    package enum Token: Equatable {
        case null
        /// An integer or a double, as it is written.
        case number(ArraySlice<UInt8>)
        case string(ArraySlice<UInt8>)
        case error(ArraySlice<UInt8>)
        /// So many values follow. Also a set, and what is pushed.
        case array(Int)
        /// So many pairs follow.
        case map(Int)
    }

    /// What has not been read.
    package private(set) var rest: ArraySlice<UInt8>

    package init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

    /// Nil: no whole token is there.
    package mutating func next() -> Token? {
        guard let newline = rest.firstIndex(of: 0x0A) else { return nil }
        let header: RESPHeader? = RESPHeader(rest[..<newline].dropLast())
        rest = rest[(newline + 1)...]
        switch header {
        case .null, .nullArray: return .null
        case .number(let digits): return .number(digits)
        case .status(let text): return .string(text)
        case .error(let text): return .error(text)
        case .array(let count): return count <= rest.count ? .array(count) : nil
        case .map(let count): return count <= rest.count ? .map(count) : nil
        case .bulk(let count): return bulk(count).map(Token.string)
        case .verbatim(let count): return bulk(count).map { .string($0.dropFirst("txt:".utf8.count)) }
        case nil: return nil
        }
    }

    /// The bytes of the next value with all that is within it; nil: it is not whole.
    package mutating func nextValue() -> ArraySlice<UInt8>? {
        let all = rest
        var missing = 1
        while missing > 0 {
            switch next() {
            case nil: return nil
            case .array(let count): missing += count - 1
            case .map(let count): missing += 2 * count - 1
            case .null, .number, .string, .error: missing -= 1
            }
        }
        return all[..<rest.startIndex]
    }

    private mutating func bulk(_ count: Int) -> ArraySlice<UInt8>? {
        guard count + 2 <= rest.count else { return nil }
        defer { rest = rest.dropFirst(count + 2) }
        return rest.prefix(count)
    }
}
