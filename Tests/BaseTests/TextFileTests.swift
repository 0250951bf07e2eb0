import TorcBase
import XCTest

final class TextFileTests: XCTestCase {
    private let text = "SET a 1\r\nSET é 😀\n"

    func test_textWithAMark_isUTF8WithoutIt() {
        let marked = "\u{FEFF}" + text
        let little = marked.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        let big = marked.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
        for bytes in [Array(marked.utf8), little, big] { XCTAssertEqual(TextFile.utf8(of: bytes), Array(text.utf8)) }
    }

    func test_bytesWithoutAMark_stayAsTheyAre() {
        for bytes in [[], [0x0A], [0xEF], [0xEF, 0xBB], [0x47, 0x00, 0x45, 0x00], [0x47, 0xFF, 0x00, 0xC3]] as [[UInt8]] {
            XCTAssertEqual(TextFile.utf8(of: bytes), bytes)
        }
    }
}
