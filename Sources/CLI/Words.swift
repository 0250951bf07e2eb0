import TorcBase
import TorcConsole
import TorcProtocol
import TorcSnapshot

/// Splits a line of the prompt into words as redis-cli does (`RESPInline`), and refuses a line that may mean something else.
enum Words {
    private static let curlyQuotes: [[UInt8]] = ["“", "”", "„", "‘", "‚"].map { (quote: String) in Array(quote.utf8) }

    static func split(_ line: [UInt8]) throws(UsageError) -> [[UInt8]] {
        guard !line.contains(0) else { throw UsageError("it \(TextFile.zeroByteReason)") }
        guard let words = try? RESPInline.split(line[...]) else {
            throw UsageError("a quote is not closed, or no space follows it; put a value that has \" in '…'")
        }
        guard !hasCurlyQuote(line) else {
            throw UsageError("a word begins with a curly quote; use \" instead, or put the word in \"…\" to keep it")
        }
        return words
    }

    /// Editors turn straight quotes into curly ones.
    private static func hasCurlyQuote(_ line: [UInt8]) -> Bool {
        var (quote, isEscaped): (UInt8?, Bool) = (nil, false)
        for (index, byte) in line.enumerated() where !exchange(&isEscaped, with: false) {
            if let open = quote {
                isEscaped = byte == UInt8(ascii: "\\") && (open == UInt8(ascii: "\"") || line.dropFirst(index + 1).first == open)
                if byte == open { quote = nil }
            } else if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") {
                quote = byte
            } else if index == 0 || line[index - 1] <= 0x20, curlyQuotes.contains(where: { line[index...].starts(with: $0) }) {
                return true
            }
        }
        return false
    }
}
