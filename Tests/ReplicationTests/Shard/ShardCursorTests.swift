import TorcBase
import TorcModel
import XCTest

@testable import TorcReplication

final class ShardCursorTests: XCTestCase {
    func test_next_anyStepAndAnySet_visitsTheMembersInOrder() {
        var random = Random(seed: 1)
        for members in [0, 1, 7, 300, 20_000] {
            var slots = SlotSet()
            for _ in 0..<members { Slot(Int.random(in: 0..<Slot.count, using: &random)).map { slots.insert($0) } }
            var (round, cursor) = (ShardCursor(), 0)
            for count in [1, 62, 1, 64, 820, Slot.count + 1, 15_500, 820] {
                let expected = (cursor + 1...cursor + count).compactMap { Slot($0 % Slot.count) }.filter(slots.contains)
                XCTAssertEqual(round.next(count, of: slots), expected)
                cursor += count
            }
        }
    }
}
