import TorcModel
import XCTest

@testable import TorcServing

final class RemovedKeysTests: XCTestCase {
    private let (slot, key) = (Slot(key: [1]), Array("job".utf8))
    private func version(_ sequence: UInt64) -> Version { Version(epoch: 1, sequence: sequence) }

    /// The key is removed at version 10, and displaced by removals in another slot.
    private func displacing(isWatched: Bool) -> RemovedKeys {
        var removed = RemovedKeys()
        if isWatched { removed.watch(key, in: slot) }
        removed.note(key, of: version(10), in: slot)
        for number in 0..<500_000 { removed.note(Array("\(number)".utf8), of: version(20), in: Slot(key: [2])) }
        return removed
    }

    func test_keyThatWasWatchedAtAnotherLeader_countsAsChangedOnceItIsDisplaced() {
        let removed = displacing(isWatched: false)
        XCTAssertNil(removed.version(of: key, in: slot))
        XCTAssertTrue(removed.mayHaveForgotten(key, since: version(9), in: slot))
        XCTAssertFalse(removed.mayHaveForgotten(key, since: version(10), in: slot))
    }

    func test_keyThatIsWatchedHere_isKnownExactly() {
        var removed = displacing(isWatched: true)
        XCTAssertEqual(removed.version(of: key, in: slot), version(10))
        removed.watch([7], in: slot)
        XCTAssertFalse(removed.mayHaveForgotten([7], since: version(9), in: slot))
    }
}
