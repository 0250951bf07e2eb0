import XCTest

@testable import TorcConsole

final class InputTextTests: XCTestCase {
    private static let text = "SET a 1\r\nSET é 😀\n"

    /// Given byte by byte, two by two, and so on: it must not matter how a pipe cuts it.
    private func assertReads(_ bytes: [UInt8], as expected: [UInt8], line: UInt = #line) {
        for size in [1, 2, 3, 7, max(bytes.count, 1)] {
            var text = InputText()
            var read: [UInt8] = []
            for at in stride(from: 0, to: bytes.count, by: size) {
                read += text.take(bytes[at..<min(at + size, bytes.count)], isLast: false)
            }
            read += text.take([], isLast: true)
            XCTAssertEqual(read, expected, "in pieces of \(size)", line: line)
        }
    }

    private func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { isBigEndian ? [UInt8($0 >> 8), UInt8($0 & 0xFF)] : [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    }

    func test_take_anyFormThatEditorsSave_isUTF8WithoutAMark() {
        let plain = Array(Self.text.utf8)
        assertReads(plain, as: plain)
        assertReads([0xEF, 0xBB, 0xBF] + plain, as: plain)
        for isBigEndian in [false, true] {
            let mark: [UInt8] = isBigEndian ? [0xFE, 0xFF] : [0xFF, 0xFE]
            assertReads(mark + utf16(Self.text, isBigEndian: isBigEndian), as: plain)
            assertReads(utf16(Self.text, isBigEndian: isBigEndian), as: plain)
        }
    }

    func test_take_bytesThatAreNoText_stayAsTheyAre() {
        for bytes in [[], [0x0A], [0xEF], [0xEF, 0xBB], [0xEF, 0x41, 0x0A], [0x47, 0xFF, 0x00, 0xC3, 0x0A]] as [[UInt8]] {
            assertReads(bytes, as: bytes)
        }
    }

    /// A program that waits for an answer to each line gets it.
    func test_take_wholeLine_isGivenOutAtOnce() {
        var text = InputText()
        XCTAssertEqual(text.take(Array("GET a\n".utf8), isLast: false), Array("GET a\n".utf8))
    }
}
