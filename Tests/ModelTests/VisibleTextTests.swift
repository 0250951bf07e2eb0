import TorcAdmin
import XCTest

@testable import TorcBase
@testable import TorcModel

final class VisibleTextTests: XCTestCase {
    func test_lines_controlCharactersAndBadUTF8_areEscaped() {
        for (bytes, shown) in [
            (Array("plain é😀\n\tx".utf8), "plain é😀\n\tx"), ([0x1B, 0x5B, 0x32, 0x4A], "\\x1b[2J"),
            ([0x61, 0xFF, 0x00, 0x7F], "a\\xff\\x00\\x7f"), (Array("é\u{9B}2J".utf8), "é\\xc2\\x9b2J"),
            (Array("a\u{202E}b\r\n".utf8), "a\\xe2\\x80\\xaeb\\x0d\n"),
        ] as [([UInt8], String)] {
            XCTAssertEqual(String(decoding: VisibleText.lines(bytes), as: UTF8.self), shown)
        }
    }

    func test_line_hasNoLineBreakOfAnyKind() {
        XCTAssertEqual(VisibleText.line("a\r\nb\u{85}c\u{2028}"), #"a\x0d\x0ab\xc2\x85c\xe2\x80\xa8"#)
        XCTAssertEqual(VisibleText.line("e\u{301} שלום 👩‍👧"), "e\u{301} שלום 👩‍👧")
    }

    func test_zoneOfAPlan_arrivesAsItWasWritten() throws {
        for zone in ["a b", "a  b ", " a", "\u{301}a", "a \u{301}"] {
            let change = RingChange.join(try XCTUnwrap(NodeID("n")), weight: 2, zone: zone)
            XCTAssertEqual(try RingChange.read(change.command), change)
        }
    }
}
