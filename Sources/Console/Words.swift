/// Cuts a line into words at white space.
///
/// `"…"` and `'…'` hold white space together and may stand anywhere in a word. In `'…'` nothing else is
/// special; in `"…"` and outside a backslash quotes the next byte, and in `"…"` `\n`, `\r`, `\t`, `\0` and
/// `\xHH` are the bytes that they are in C. Bytes, not characters: a value need not be UTF-8.
///
/// Editors turn `"…"` and `'…'` into “…” and ‘…’. Around a whole word, or several, these are quotes too; anywhere else, as
/// the apostrophe in it’s, they are letters like others. A value that has them goes in `"…"`.
package struct Words {
    private enum Quote {
        case none, single, double
        /// Up to where the closing one stands.
        case curly(until: Int, isSingle: Bool)
    }

    /// The last bytes of “ ” „ and of ‘ ’ ‚ in UTF-8, which all begin with E2 80.
    private static let (curlyDouble, curlySingle): ([UInt8], [UInt8]) = ([0x9C, 0x9D, 0x9E], [0x98, 0x99, 0x9A])
    private static let curlyBytes = 3

    private let line: [UInt8]
    private var at = 0
    private var words: [[UInt8]] = []
    /// The word that is being read; nil between words.
    private var word: [UInt8]?

    package static func split(_ line: [UInt8]) throws(UsageError) -> [[UInt8]] {
        var words = Words(line)
        try words.run()
        return words.words
    }

    private init(_ line: [UInt8]) { self.line = line }

    private mutating func run() throws(UsageError) {
        var quote = Quote.none
        while at < line.count {
            if case .none = quote, word == nil, let curly = curlyQuote() {
                quote = curly
                word = []
                at += Words.curlyBytes
                continue
            }
            if case .curly(at, _) = quote {
                quote = .none
                at += Words.curlyBytes
                continue
            }
            let byte = line[at]
            at += 1
            switch (quote, byte) {
            case (.none, 0x20), (.none, 0x09), (.none, 0x0A), (.none, 0x0D):
                endWord()
            case (.none, UInt8(ascii: "'")):
                quote = .single
                word = word ?? []
            case (.none, UInt8(ascii: "\"")):
                quote = .double
                word = word ?? []
            case (.single, UInt8(ascii: "'")), (.double, UInt8(ascii: "\"")):
                quote = .none
            case (.none, UInt8(ascii: "\\")): append(try escaped(inQuotes: false))
            case (.double, UInt8(ascii: "\\")), (.curly(_, isSingle: false), UInt8(ascii: "\\")):
                append(try escaped(inQuotes: true))
            default:
                append(byte)
            }
        }
        switch quote {
        case .single: throw UsageError("a quote ' is not closed")
        case .double: throw UsageError("a quote \" is not closed")
        case .none, .curly: endWord()
        }
    }

    /// The quote that the word which begins here stands in, where it begins with a curly one and ends with its like.
    private func curlyQuote() -> Quote? {
        for (kinds, isSingle) in [(Words.curlyDouble, false), (Words.curlySingle, true)] where isCurly(at, kinds) {
            var end = at + Words.curlyBytes
            while end < line.count {
                let next = end + Words.curlyBytes
                if isCurly(end, kinds), next == line.count || Words.isSpace(line[next]) {
                    return .curly(until: end, isSingle: isSingle)
                }
                end += 1
            }
        }
        return nil
    }

    private func isCurly(_ at: Int, _ kinds: [UInt8]) -> Bool {
        at + 2 < line.count && line[at] == 0xE2 && line[at + 1] == 0x80 && kinds.contains(line[at + 2])
    }

    private static func isSpace(_ byte: UInt8) -> Bool { [0x20, 0x09, 0x0A, 0x0D].contains(byte) }

    private mutating func append(_ byte: UInt8) { word?.append(byte) ?? (word = [byte]) }

    private mutating func endWord() {
        if let word { words.append(word) }
        word = nil
    }

    /// The byte that an escape stands for; its backslash has been read.
    private mutating func escaped(inQuotes: Bool) throws(UsageError) -> UInt8 {
        guard at < line.count else { throw UsageError("a backslash stands at the end") }
        let byte = line[at]
        at += 1
        guard inQuotes else { return byte }
        switch byte {
        case UInt8(ascii: "n"): return 0x0A
        case UInt8(ascii: "r"): return 0x0D
        case UInt8(ascii: "t"): return 0x09
        case UInt8(ascii: "0"): return 0
        case UInt8(ascii: "x"):
            let digits = line[at...].prefix(2)
            guard digits.count == 2, digits.allSatisfy({ Character(Unicode.Scalar($0)).isHexDigit }),
                let value = UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
            else { throw UsageError("\\x needs two hexadecimal digits") }
            at += 2
            return value
        default: return byte
        }
    }
}
