import TorcBase
import TorcConsole
import TorcProtocol

/// A line of a redis.conf, an ACL file or an AOF manifest. No error repeats its text, which may hold a password.
struct TextLine {
    private let bytes: ArraySlice<UInt8>
    private let place: String

    /// The lines of a file, without comments and blank lines.
    static func all(in path: SourcePath) throws(CLIError) -> [TextLine] {
        let file: MappedFile = try MappedFile(path: path.text)
        defer { withExtendedLifetime(file) {} }
        let text: [UInt8] = TextFile.utf8(of: Array(file.bytes))
        guard !text.contains(0) else { throw .refused("\(file.name) \(TextFile.zeroByteReason)") }
        let lines: [ArraySlice<UInt8>] = text.split(
            separator: text.contains(0x0A) ? 0x0A : 0x0D, omittingEmptySubsequences: false)
        return lines.enumerated().compactMap { index, line in
            guard let first = line.first(where: { !isSpace($0) }), first != UInt8(ascii: "#") else { return nil }
            return TextLine(bytes: line, place: "\(file.name):\(index + 1)")
        }
    }

    /// Split at white space. In an ACL file, quotes are ordinary characters.
    var literalArguments: [[UInt8]] { bytes.split(whereSeparator: Self.isSpace).map { Array($0) } }

    /// Split with Redis's quotes and escapes. There is at least one.
    func arguments() throws(CLIError) -> [[UInt8]] {
        guard let arguments = try? RESPInline.split(bytes), !arguments.isEmpty else { throw failure("its quotes are unbalanced") }
        return arguments
    }

    func failure(_ reason: String) -> CLIError { .refused("\(place): \(reason)") }

    private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (9...13).contains(byte) }
}
