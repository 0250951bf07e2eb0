import XCTest

@testable import TorcBase
@testable import TorcModel

final class RingSettingsTests: XCTestCase {
    func test_bytes_areReadAsTheyWereWritten_andWhatLaterReleasesAdd_isPassedOver() throws {
        let settings = RingSettings(number: 7, replicas: 5)
        XCTAssertEqual(try RingSettings(settings.bytes), settings)
        XCTAssertEqual(settings.bytes, [7, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0])
        var full = RingSettings(number: 7, replicas: 5, keyEvents: .keyspace)
        XCTAssertEqual(try RingSettings(full.bytes), full)
        (full.level, full.readLeases) = (.three, true)
        XCTAssertEqual(try RingSettings(full.bytes + [1, 2, 3]), full)
    }

    func test_keyEvents_otherSettingsChange_stay() throws {
        var history = RingHistory()
        let pin = RingSettings.Pin(slot: RingHistory.slot, nodes: [])
        for change: RingHistory.Change in [.replicas(3), .keyEvents(.keyspace), .replicas(5), .pin(pin)] {
            history.add(change, "", at: Timestamp(milliseconds: 1))
        }
        XCTAssertEqual(try RingHistory(history.bytes).state.settings, RingSettings(number: 4, replicas: 5, keyEvents: .keyspace))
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
