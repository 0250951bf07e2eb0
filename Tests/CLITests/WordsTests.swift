import TorcSnapshot
import TorcConsole
import XCTest

@testable import torc

final class WordsTests: XCTestCase {
    private func split(_ line: String) throws -> [String] {
        try Words.split(Array(line.utf8)).map { String(decoding: $0, as: UTF8.self) }
    }

    func test_split_givesTheWordsOfRedisCLI() throws {
        for (line, words) in [
            ("", []), ("  \t\r\n ", []), ("GET a", ["GET", "a"]), ("  SET  a   b ", ["SET", "a", "b"]),
            (#"SET a "b c""#, ["SET", "a", "b c"]), ("SET a 'b \"c\" \\n'", ["SET", "a", "b \"c\" \\n"]),
            (#"SET a """#, ["SET", "a", ""]), ("''", [""]), (#"App\Models\User a\"#, [#"App\Models\User"#, #"a\"#]),
            (#""\n\t\r\"\\\q\x41""#, ["\n\t\r\"\\qA"]), ("Ä ö😀", ["Ä", "ö😀"]), ("SET a it’s", ["SET", "a", "it’s"]),
            (#"SET a "say “b”" '“c”'"#, ["SET", "a", "say “b”", "“c”"]), (#"'{"beta":true}'"#, [#"{"beta":true}"#]),
        ] as [(String, [String])] {
            XCTAssertEqual(try split(line), words, line)
        }
    }

    func test_split_refusesWhatIsAmbiguous_andNamesTheCause() {
        for (line, cause) in [
            ("\"a", "not closed"), ("SET a it's", "not closed"), (#"SET flags {"beta":true}"#, "no space follows"),
            ("SET name “Ada Lovelace”", "curly quote"), ("SET \"a b\" ‘c’", "curly quote"), ("G\0E\0T\0", "UTF-16"),
        ] {
            XCTAssertThrowsError(try split(line), line) {
                XCTAssertEqual(($0 as? UsageError)?.message.contains(cause), true, line)
            }
        }
    }

    /// Whatever bytes a word has, it can be written in quotes.
    func test_split_ofQuotedBytes_isTheBytes() throws {
        let all = Array(UInt8.min...UInt8.max)
        let quoted = all.flatMap { byte -> [UInt8] in
            let digits = String(byte, radix: 16)
            return Array("\\x\(digits.count == 1 ? "0" : "")\(digits)".utf8)
        }
        XCTAssertEqual(try Words.split([0x22] + quoted + [0x22]), [all])
    }
}
