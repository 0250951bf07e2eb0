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
        guard let kind = rest.first, let newline = rest.firstIndex(of: 0x0A), newline >= rest.startIndex + 2 else { return nil }
        let line = rest[(rest.startIndex + 1)..<(newline - 1)]
        rest = rest[(newline + 1)...]
        switch Unicode.Scalar(kind) {
        case "_": return .null
        case ":", ",": return .number(line)
        case "+": return .string(line)
        case "-": return .error(line)
        case "*", "~", ">": return count(line).map(Token.array)
        case "%": return count(line).map(Token.map)
        case "$": return bulk(line).map(Token.string)
        case "=": return bulk(line).map { .string($0.dropFirst("txt:".utf8.count)) }
        default: return nil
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

    /// No more than there are bytes left.
    private func count(_ digits: ArraySlice<UInt8>) -> Int? {
        guard (1...10).contains(digits.count), digits.allSatisfy({ $0 &- 0x30 < 10 }) else { return nil }
        let count = digits.reduce(0) { $0 * 10 + Int($1 - 0x30) }
        return count <= rest.count ? count : nil
    }

    private mutating func bulk(_ length: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        guard let count = count(length), count + 2 <= rest.count else { return nil }
        defer { rest = rest.dropFirst(count + 2) }
        return rest.prefix(count)
    }
}
