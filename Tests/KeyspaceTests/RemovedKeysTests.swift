import TorcModel
import XCTest

@testable import TorcKeyspace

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

    func test_keyThatWasWatchedAtAnotherLeader_isNotForgotten_alsoIfItIsWatchedAgain() {
        var removed = displacing(isWatched: false)
        XCTAssertEqual(removed.latestVersion(of: key, in: slot), version(10))
        removed.watch(key, in: slot)
        XCTAssertEqual(removed.latestVersion(of: key, in: slot), version(10))
    }

    func test_keyThatIsWatchedHere_isNotMistakenForOthers() {
        var removed = RemovedKeys()
        removed.watch(key, in: slot)
        for number in 0..<500_000 { removed.note(Array("\(number)".utf8), of: version(20), in: slot) }
        XCTAssertEqual(removed.latestVersion(of: key, in: slot), .zero)
    }

    func test_keyThatIsWatchedHere_outlastsDisplacement_butNotUnseenWrites() {
        var removed = displacing(isWatched: true)
        XCTAssertEqual(removed.latestVersion(of: key, in: slot), version(10))
        removed.noteUnseenWrites(through: version(30), in: slot)
        XCTAssertEqual(removed.latestVersion(of: key, in: slot), version(30))
    }
}
