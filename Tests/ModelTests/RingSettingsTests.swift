import XCTest

@testable import TorcBase
@testable import TorcModel

final class RingSettingsTests: XCTestCase {
    private let keyspace = Parameter(.init(.keyEvents), UInt64(KeyEventClasses.keyspace.rawValue))

    func test_bytes_ofEveryRelease_areRead() throws {
        var (settings, bytes): (RingSettings, [UInt8]) = (
            RingSettings(number: 7, replicas: 5), [7, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0]
        )
        XCTAssertEqual(try RingSettings(bytes), settings)
        settings.parameters.set(keyspace)
        bytes += [0, 8]
        XCTAssertEqual(try RingSettings(bytes), settings)
        XCTAssertEqual(try RingSettings(bytes + [3, 0]), settings)
        settings.parameters.set(Parameter(.init(.readLeases), 1))
        XCTAssertEqual(try RingSettings(bytes + [3, 1]), settings)
        settings.layout = .single
        XCTAssertEqual(try RingSettings(bytes + [4, 1, 1]), settings)
        settings.layout = .auto
        XCTAssertEqual(try RingSettings(bytes + [6, 1, 3, 0, 0, 0, 0]), settings)
        XCTAssertEqual(try RingSettings(settings.bytes), settings)
    }

    func test_history_withARecordedFeatureLevel_keepsItsNumbersAndSettings() throws {
        var writer = ByteWriter()
        writer.write(UInt8(1))
        writer.write([RingRecord]())
        writer.write(RingSettings?.none)
        writer.write(UInt32(2))
        for (number, kind, value): (UInt64, UInt8, UInt8) in [(1, 2, 3), (2, 7, 5)] {
            writer.write(number)
            writer.write(Timestamp(milliseconds: 1))
            writer.write(kind)
            writer.write(value)
            writer.write("words")
        }
        let history = try RingHistory(writer.bytes)
        XCTAssertEqual(history.items.map(\.change), [.replicas(3), .obsolete])
        XCTAssertEqual(history.state.settings, RingSettings(number: 2, replicas: 3))
        XCTAssertEqual(try RingHistory(history.bytes), history)
    }

    func test_leaderRules_surviveTheHistorysEncoding() throws {
        var (history, rules) = (RingHistory(), LeaderRules())
        (rules.zone, rules.drained) = ("eu west", [try XCTUnwrap(NodeID("n1"))])
        for change: RingHistory.Change in [.replicas(3), .leaderRules(rules), .replicas(5)] {
            history.add(change, "", at: Timestamp(milliseconds: 1))
        }
        let settings = try RingSettings(try XCTUnwrap(RingHistory(history.bytes).state.settings).bytes)
        XCTAssertEqual(settings.leaderRules, rules)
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
