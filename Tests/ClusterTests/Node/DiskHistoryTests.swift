import TorcAdmin
import TorcBase
import TorcModel
import TorcTestSupport
import TorcWire
import XCTest

@testable import TorcCluster

final class DiskHistoryTests: XCTestCase {
    private let member = Member(node: NodeID("node1")!, disk: DiskID(rawValue: 4))

    private func history(_ lives: [(name: UInt64, end: UInt64?)]) -> DiskHistory {
        var history = DiskHistory(ring: RingID(rawValue: 7), member: member, incarnation: 5)
        for life in lives {
            history.begin(life.name)
            if let end = life.end { history.close(at: end) }
        }
        return history
    }

    func test_covers_startThatWentOnAtLeastSoFar_isTrue() {
        let history = history([(11, 100), (12, 200), (13, nil)])
        XCTAssertTrue(history.covers(Testimony(life: 11, position: 100)))
        XCTAssertTrue(history.covers(Testimony(life: 13, position: 9_999)))
        XCTAssertFalse(history.covers(Testimony(life: 11, position: 101)))
        XCTAssertFalse(history.covers(Testimony(life: 14, position: 0)))
    }

    func test_begin_manyTimes_forgetsTheFirst() {
        let history = history((0..<100).map { ($0, $0) })
        XCTAssertEqual(history.lives.count, DiskHistory.livesMax)
        XCTAssertTrue(history.covers(Testimony(life: 99, position: 99)))
        XCTAssertFalse(history.covers(Testimony(life: 1, position: 0)))
    }

    func test_memory_ofAnEarlierFormat_isReadWhereverItEnds() throws {
        let (records, history) = ([RingRecord.sample("node1", disk: 4, port: 7)], history([(11, 100)]))
        var writer = ByteWriter()
        writer.writeRaw([1, 3])
        writer.write(records)
        XCTAssertTrue(RingMemory.needsMigration(writer.bytes))
        XCTAssertNil(try RingMemory(migrating: writer.bytes).history)
        writer.write(history)
        XCTAssertNil(try RingMemory(migrating: writer.bytes).settings)
        writer.write([7, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0] as [UInt8])
        let memory = try RingMemory(RingMemory(migrating: writer.bytes).bytes)
        XCTAssertEqual(memory.records, records)
        XCTAssertEqual(memory.history, history)
        XCTAssertEqual(memory.settings, RingSettings(number: 7, replicas: 5))
    }

    func test_memory_withAndWithoutHistory_isReadBack() throws {
        let records = [RingRecord.sample("node1", disk: 4, port: 7)]
        for history in [nil, history([(11, 100), (12, nil)])] {
            let read = try RingMemory(RingMemory(replicas: 3, records: records, history: history).bytes)
            XCTAssertEqual(read.history, history)
            XCTAssertEqual(read.records, records)
        }
    }
}
