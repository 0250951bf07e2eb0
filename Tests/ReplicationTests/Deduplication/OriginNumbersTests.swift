import TorcModel
import XCTest

@testable import TorcReplication

final class OriginNumbersTests: XCTestCase {
    func test_beyondTheHighestOfItsOrigin_isNew() {
        var numbers = OriginNumbers()
        XCTAssertFalse(numbers.mayReach(RequestID(origin: 1, number: 1)))
        numbers.note(RequestID(origin: 1, number: 5))
        numbers.note(RequestID(origin: 1, number: 3))
        XCTAssertTrue(numbers.mayReach(RequestID(origin: 1, number: 5)))
        XCTAssertFalse(numbers.mayReach(RequestID(origin: 1, number: 6)))
        XCTAssertFalse(numbers.mayReach(RequestID(origin: 2, number: 1)))
    }

    func test_moreOriginsThanHaveRoom_thoseThatAreGone_mayReach() {
        var numbers = OriginNumbers()
        for origin in UInt64(1)...9 { numbers.note(RequestID(origin: origin, number: 4)) }
        XCTAssertTrue(numbers.mayReach(RequestID(origin: 1, number: 4)))
        XCTAssertFalse(numbers.mayReach(RequestID(origin: 1, number: 5)))
        XCTAssertTrue(numbers.mayReach(RequestID(origin: 9, number: 4)))
        XCTAssertFalse(numbers.mayReach(RequestID(origin: 9, number: 5)))
    }

    func test_originThatComesBack_hasReachedWhatItHad() {
        var numbers = OriginNumbers()
        for origin in UInt64(1)...9 { numbers.note(RequestID(origin: origin, number: 100)) }
        // Late, and for the first time.
        numbers.note(RequestID(origin: 1, number: 50))
        XCTAssertTrue(numbers.mayReach(RequestID(origin: 1, number: 100)))
        XCTAssertFalse(numbers.mayReach(RequestID(origin: 1, number: 101)))
    }
}
