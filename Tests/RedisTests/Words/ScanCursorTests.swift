import TorcBase
import TorcModel
import TorcRequests
import XCTest

@testable import TorcRedis

final class ScanCursorTests: XCTestCase {
    func test_cursor_holdsSlotAndMark_andIsTheEndOnlyAtTheBeginning() {
        var random = Random(seed: 3)
        for _ in 0..<10_000 {
            let slot = Int.random(in: 0..<Slot.count, using: &random)
            let mark = KeyMark(hash: Int.random(in: 0..<20, using: &random) == 0 ? 0 : random.next())
            let cursor = ScanCursor(slot: slot, mark: mark)
            XCTAssertEqual(cursor.slot, slot)
            XCTAssertEqual(cursor.mark, mark)
            XCTAssertNotEqual(cursor.rawValue, 0)
            XCTAssertEqual(UInt64(Double(cursor.rawValue)), cursor.rawValue, "clients keep it as a floating-point number")
            XCTAssertLessThan(cursor.rawValue, 1 << 53)
            XCTAssertEqual(ScanCursor(rawValue: cursor.rawValue), cursor)
        }
        XCTAssertEqual(ScanCursor(slot: 0, mark: nil).rawValue, 0)
        XCTAssertNil(ScanCursor(slot: 7, mark: nil).mark)
    }

    /// What the first release gave: the slot, and 50 bits of the hash.
    func test_cursor_of64Bits_standsForTheSameKey() {
        for hash in [0x8000_0000_0000_0000, 0x1234_5678_9ABC_DEF0, .max] as [UInt64] {
            let cursor = ScanCursor(rawValue: 77 | (hash >> 14) << 14)
            XCTAssertEqual(cursor.slot, 77)
            XCTAssertEqual(cursor.mark, KeyMark(hash: hash))
        }
    }

    func test_cursor_isReadAsRedisReadsIt() {
        let read: [(String, UInt64?)] = [
            ("", 0), ("0", 0), ("007", 7), ("+5", 5), ("-1", .max), ("-18446744073709551615", 1), ("0\0x", 0),
            ("18446744073709551615", .max), ("18446744073709551616", nil), ("-18446744073709551616", nil), ("x", nil),
            (" 5", nil), ("5 ", nil), ("5x", nil), ("0x10", nil), ("--1", nil), ("-", nil), ("99999999999999999999999", nil),
        ]
        for (word, number) in read { XCTAssertEqual(ScanCursor(Array(word.utf8)[...])?.rawValue, number, word) }
    }

    private func request(_ line: String) throws -> ScanRequest {
        try ScanRequest(RESPCommand(line.split(separator: " ").map { Array($0.utf8) }))
    }

    func test_request_takesItsOptions() throws {
        XCTAssertEqual(try request("SCAN 0").count, 10)
        XCTAssertEqual(try request("SCAN 18446744073709551615").cursor.rawValue, .max)
        XCTAssertEqual(try request("SCAN 0 COUNT 9223372036854775807").count, 100_000)
        XCTAssertTrue(try request("SCAN 0 MATCH a* COUNT 5").matches(Array("ab".utf8)))
        XCTAssertFalse(try request("SCAN 0 MATCH a*").matches(Array("b".utf8)))
        XCTAssertEqual(try request("SCAN 0 TYPE List").type, "list")
        XCTAssertTrue(try request("SCAN 0 type STRING").matches(Array("b".utf8)))
        for line in ["SCAN x", "SCAN 18446744073709551616", "SCAN 0 COUNT", "SCAN 0 COUNT 0", "SCAN 0 COUNT x", "SCAN 0 FOO 1"] {
            XCTAssertThrowsError(try request(line), line)
        }
    }
}
