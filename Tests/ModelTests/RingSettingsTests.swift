import XCTest

@testable import TorcBase
@testable import TorcModel

final class RingSettingsTests: XCTestCase {
    private let keyspace = Parameter(.init(.keyEvents), UInt64(KeyEventClasses.keyspace.rawValue))

    func test_bytes_areReadAsTheyWereWritten_andWhatLaterReleasesAdd_isPassedOver() throws {
        let settings = RingSettings(number: 7, replicas: 5)
        XCTAssertEqual(try RingSettings(settings.bytes), settings)
        XCTAssertEqual(settings.bytes, [7, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0])
        var full = settings
        full.parameters.set(keyspace)
        XCTAssertEqual(full.bytes, settings.bytes + [0, 8])
        XCTAssertEqual(try RingSettings(full.bytes), full)
        full.level = .three
        full.parameters.set(Parameter(.init(.readLeases), 1))
        XCTAssertEqual(full.bytes, settings.bytes + [0, 8, 3, 1])
        XCTAssertEqual(try RingSettings(full.bytes + [1, 2, 3]), full)
    }

    func test_leaderRules_surviveTheHistorysEncoding_andKeepOlderNodesOut() throws {
        var (history, rules) = (RingHistory(), LeaderRules())
        (rules.zone, rules.drained) = ("eu west", [try XCTUnwrap(NodeID("n1"))])
        for change: RingHistory.Change in [.replicas(3), .leaderRules(rules), .replicas(5)] {
            history.add(change, "", at: Timestamp(milliseconds: 1))
        }
        let settings = try RingSettings(try XCTUnwrap(RingHistory(history.bytes).state.settings).bytes)
        XCTAssertEqual(settings.leaderRules, rules)
        XCTAssertEqual(settings.level, .six)
    }

    func test_keyEvents_otherSettingsChange_stay() throws {
        var history = RingHistory()
        let pin = RingSettings.Pin(slot: RingHistory.slot, nodes: [])
        for change: RingHistory.Change in [.replicas(3), .parameter(keyspace), .replicas(5), .pin(pin)] {
            history.add(change, "", at: Timestamp(milliseconds: 1))
        }
        var expected = RingSettings(number: 4, replicas: 5)
        expected.parameters.set(keyspace)
        XCTAssertEqual(try RingHistory(history.bytes).state.settings, expected)
    }

    func test_whatIsNoSettings_isRefused() {
        for bytes in [[], [1], RingSettings(number: 0, replicas: 3).bytes, RingSettings(number: 1, replicas: 9).bytes] {
            XCTAssertThrowsError(try RingSettings(bytes), "\(bytes)")
        }
    }

    func test_name_isThatOfReleasedFolders_andReserved() {
        XCTAssertEqual(RingHistory.name, Array("history of the ring".utf8) + repeatElement(0, count: 4_096))
        XCTAssertTrue(OwnEntry.isName(RingHistory.name))
        for key in [RingHistory.name.dropLast() + [1], [1] + RingHistory.name, RingHistory.name + repeatElement(0, count: 46)] {
            XCTAssertFalse(OwnEntry.isName(Array(key)))
        }
    }
}
