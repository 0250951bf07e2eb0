import TorcTestSupport
import TorcModel
import XCTest

@testable import TorcBase
@testable import TorcAdmin

final class RingSettingsTests: XCTestCase {
    private let keyspace = Parameter(.init(.keyEvents), UInt64(KeyEventClasses.keyspace.rawValue))

    func test_bytes_ofEveryRelease_areRead() throws {
        var (settings, bytes): (RingSettings, [UInt8]) = (
            RingSettings(number: 7, replicas: 5), [7, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0]
        )
        XCTAssertEqual(try RingSettings(migrating: bytes), settings)
        settings.parameters.set(keyspace)
        bytes += [0, 8]
        XCTAssertEqual(try RingSettings(migrating: bytes), settings)
        XCTAssertEqual(try RingSettings(migrating: bytes + [3, 0]), settings)
        settings.parameters.set(Parameter(.init(.readLeases), 1))
        XCTAssertEqual(try RingSettings(migrating: bytes + [3, 1]), settings)
        settings.layout = .single
        XCTAssertEqual(try RingSettings(migrating: bytes + [4, 1, 1]), settings)
        settings.layout = .auto
        XCTAssertEqual(try RingSettings(migrating: bytes + [6, 1, 3, 0, 0, 0, 0]), settings)
        XCTAssertEqual(try settings.reread(), settings)
    }

    func test_history_ofAnEarlierFormat_keepsItsNumbersAndSettings() throws {
        var rules = LeaderRules()
        rules.zone = "west"
        var writer = ByteWriter()
        writer.write(UInt8(1))
        writer.write([RingRecord]())
        writer.write(true)
        writer.write([7, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0] as [UInt8])
        var zone = ByteWriter()
        zone.write(rules)
        let changes: [[UInt8]] = [[4, 0, 8], [5, 1], [9] + zone.bytes, [7, 5], [2, 3]]
        writer.write(UInt32(changes.count))
        for (index, change) in changes.enumerated() {
            writer.write(UInt64(8 + index))
            writer.write(Timestamp(milliseconds: 1))
            writer.writeRaw(change)
            writer.write("change \(index)")
        }
        let history = try RingHistory(writer.bytes)
        XCTAssertEqual(history.items.map(\.words), changes.indices.map { "change \($0)" })
        var expected = RingSettings(number: 12, replicas: 3)
        (expected.parameters, expected.leaderRules) = (Parameters([keyspace, Parameter(.init(.readLeases), 1)]), rules)
        XCTAssertEqual(history.state.settings, expected)
        XCTAssertEqual(history.state(after: 11)?.settings?.replicas, 5)
        XCTAssertFalse(RingHistory.needsMigration(history.bytes))
        XCTAssertEqual(try RingHistory(history.bytes), history)
    }

    func test_leaderRules_surviveTheHistorysEncoding() throws {
        var (history, rules) = (RingHistory(), LeaderRules())
        (rules.zone, rules.drained) = ("eu west", [try XCTUnwrap(NodeID("n1"))])
        for change: RingHistory.Change in [.replicas(3), .leaderRules(rules), .replicas(5)] {
            history.add(change, "", at: Timestamp(milliseconds: 1))
        }
        let settings = try XCTUnwrap(RingHistory(history.bytes).state.settings).reread()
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
        for bytes: [UInt8] in [[], [1], [7, 0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 0, 0]] {
            XCTAssertThrowsError(try RingSettings(migrating: bytes), "\(bytes)")
        }
        XCTAssertThrowsError(try RingSettings(number: 0, replicas: 3).reread())
        XCTAssertThrowsError(try RingSettings(number: 1, replicas: 9).reread())
    }

    func test_name_isThatOfReleasedFolders_andReserved() {
        XCTAssertEqual(RingHistory.name, Array("history of the ring".utf8) + repeatElement(0, count: 4_096))
        XCTAssertTrue(OwnEntry.isName(RingHistory.name))
        for key in [RingHistory.name.dropLast() + [1], [1] + RingHistory.name, RingHistory.name + repeatElement(0, count: 46)] {
            XCTAssertFalse(OwnEntry.isName(Array(key)))
        }
    }
}
