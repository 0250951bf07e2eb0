import TorcTestRandom
import TorcModel
import XCTest

@testable import TorcBase
@testable import TorcRequests

final class SeenVersionsTests: XCTestCase {
    private var random = SeededGenerator(seed: 12)

    private func slot() -> Slot { Slot(key: random.bytes(4)) }
    private func version() -> Version {
        Version(epoch: .random(in: 1...5, using: &random), sequence: .random(in: 1...99, using: &random))
    }

    func test_whatWasSeen_neverGoesBack_andIsTheSameThroughItsText() throws {
        for countMax in [3, SeenVersions.textCountMax] {
            for _ in 0..<200 {
                var seen = SeenVersions(countMax: countMax)
                var floors: [Slot: Version] = [:]
                for _ in 0..<Int.random(in: 0...300, using: &random) {
                    let (slot, version) = (slot(), version())
                    seen.see(version, in: slot)
                    floors[slot] = max(floors[slot] ?? .zero, version)
                }
                let read = try XCTUnwrap(SeenVersions(text: seen.text))
                for (slot, floor) in floors {
                    XCTAssertGreaterThanOrEqual(seen.floor(of: slot), floor)
                    // One that is unknown may be another one behind the text.
                    let known = min(seen.floor(of: slot), SeenVersions.unknown)
                    XCTAssertEqual(min(read.floor(of: slot), SeenVersions.unknown), known)
                    let part = try XCTUnwrap(SeenVersions(text: seen.only(slot).text))
                    XCTAssertEqual(min(part.floor(of: slot), SeenVersions.unknown), known)
                }
                XCTAssertLessThanOrEqual(seen.text.count, 1_720)
            }
        }
    }

    func test_emptyText_hasSeenNothing_andAnyOther_isRefused() {
        XCTAssertEqual(SeenVersions(text: []), SeenVersions())
        var seen = SeenVersions()
        for _ in 0..<9 { seen.see(version(), in: slot()) }
        for text in ["x", "AAAA", "AQI=", "AQ==", "AQAAAA==", "é", "AQD//wAAAAAAAAAA"] {
            XCTAssertNil(SeenVersions(text: Array(text.utf8)), text)
        }
        XCTAssertNil(SeenVersions(text: Array(seen.text.dropLast(4))))
        for _ in 0..<2_000 {
            _ = SeenVersions(text: Base64.encode([1, 0] + random.bytes(Int.random(in: 0..<50, using: &random))))
        }
    }

    /// Where something was missing, or a condition was not met, nobody says how far the copy was that showed it: only the leader
    /// will do, until an answer says more.
    func test_miss_needsTheLeader_untilAnAnswerSaysAVersion() {
        let slot = slot()
        var seen = SeenVersions()
        XCTAssertEqual(seen.take(.notFound, in: slot), .notFound)
        XCTAssertGreaterThan(seen.floor(of: slot), SeenVersions.unknown)
        // An old value of another key says nothing of the one that was missing.
        let old = Entry(value: [1], version: Version(epoch: 1, sequence: 1), timestamp: Timestamp(milliseconds: 1), expiry: nil)
        _ = seen.take(.found(old), in: slot)
        XCTAssertGreaterThan(seen.floor(of: slot), SeenVersions.unknown)
        // Nor does an answer to what was asked before it came to be unknown.
        seen.see(Version(epoch: 2, sequence: 3), in: slot, askedAt: .zero)
        XCTAssertGreaterThan(seen.floor(of: slot), SeenVersions.unknown)
        let place = Version(epoch: 2, sequence: 4)
        XCTAssertEqual(seen.take(.answer(.entriesAt([old], place)), in: slot), .found(old))
        XCTAssertEqual(seen.floor(of: slot), place)
        XCTAssertEqual(seen.take(.answer(.entriesAt([nil], .zero)), in: slot), .notFound)
        XCTAssertEqual(seen.floor(of: slot), place)
        XCTAssertEqual(seen.question(.get, key: [7], in: slot), .query(.entriesSince([[7]], place)))
    }
}
