import TorcBase
import TorcModel
import TorcTestShards
import XCTest

@testable import TorcReplication

final class CopyAgesTests: XCTestCase {
    private let slot = Slot(key: [1]).shard
    private func at(_ seconds: UInt64) -> Instant { Instant(microseconds: seconds * 1_000_000) }

    func test_age_countsFromTheQuestion() {
        var ages = CopyAges()
        XCTAssertNil(ages.age(of: slot, now: at(5)))
        ages.freshen(slot, askedAt: at(3))
        XCTAssertEqual(ages.age(of: slot, now: at(5)), .seconds(2))
        ages.freshen(slot, askedAt: at(2))
        XCTAssertEqual(ages.age(of: slot, now: at(5)), .seconds(2))
    }

    func test_answerToAQuestionFromBeforeItFollowed_saysNothing() {
        var ages = CopyAges()
        ages.follow(slot, since: at(4))
        ages.freshen(slot, askedAt: at(4))
        XCTAssertNil(ages.age(of: slot, now: at(5)))
        ages.freshen(slot, askedAt: at(5))
        XCTAssertEqual(ages.age(of: slot, now: at(5)), .zero)
    }

    func test_oldest_isUnknownWhereOneIs() throws {
        var ages = CopyAges()
        var slots = ShardSet()
        XCTAssertNil(ages.oldest(of: slots, now: at(9)))
        let other = try XCTUnwrap(ShardID(7))
        slots.insert(slot)
        slots.insert(other)
        ages.freshen(slot, askedAt: at(8))
        XCTAssertNil(ages.oldest(of: slots, now: at(9)))
        ages.freshen(other, askedAt: at(6))
        XCTAssertEqual(ages.oldest(of: slots, now: at(9)), .seconds(3))
    }
}
