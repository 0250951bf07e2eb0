import TorcModel
import XCTest

@testable import TorcKeyspace

final class CursorCacheTests: XCTestCase {
    private let slot = Slot(key: [1])
    private func key(_ number: Int) -> [UInt8] { Array("key\(number)".utf8) }

    func test_place_isKnownByItsMark_inItsSlotOnly() {
        let memory = CursorCache()
        XCTAssertTrue(memory.keep(key(1), in: slot))
        XCTAssertTrue(memory.keep(key(1), in: slot))
        XCTAssertEqual(memory.key(of: KeyMark(of: key(1)), in: slot), key(1))
        XCTAssertNil(memory.key(of: KeyMark(of: key(1)), in: Slot(key: [2])))
        XCTAssertNil(memory.key(of: KeyMark(of: key(2)), in: slot))
    }

    /// Somebody reads slowly while others walk over everything.
    func test_place_thatNobodyWentOnFrom_outlivesThosePassed() {
        let memory = CursorCache(keptMax: 100, passedMax: 10)
        XCTAssertTrue(memory.keep(key(0), in: slot))
        for number in 1..<10_000 {
            XCTAssertTrue(memory.keep(key(number), in: slot))
            memory.pass(key(number), in: slot)
        }
        XCTAssertEqual(memory.key(of: KeyMark(of: key(0)), in: slot), key(0))
        XCTAssertNil(memory.key(of: KeyMark(of: key(5_000)), in: slot))
        XCTAssertEqual(memory.key(of: KeyMark(of: key(9_999)), in: slot), key(9_999), "its answer may have been lost")
        for number in 20_000..<20_300 { XCTAssertTrue(memory.keep(key(number), in: slot)) }
        XCTAssertNil(memory.key(of: KeyMark(of: key(0)), in: slot))
        XCTAssertEqual(memory.key(of: KeyMark(of: key(20_299)), in: slot), key(20_299))
    }
}
