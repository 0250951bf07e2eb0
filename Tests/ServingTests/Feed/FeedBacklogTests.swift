import TorcBase
import TorcModel
import XCTest

@testable import TorcServing

final class FeedBacklogTests: XCTestCase {
    private let log = FeedPosition.Log(shard: ShardID(0)!, shape: 1)

    private func add(_ sequences: ClosedRange<UInt64>, to backlog: FeedBacklog, atSecond second: Int) {
        for sequence in sequences {
            let version = Version(epoch: 1, sequence: sequence)
            let entry = LogEntry(
                version: version, request: RequestID(own: version), timestamp: Timestamp(milliseconds: 1), key: [],
                change: .set(value: Array(repeating: 0, count: 840), expiry: nil))
            backlog.add(entry, after: Version(epoch: 1, sequence: sequence - 1), in: log, now: .zero + .seconds(second))
        }
    }

    private func read(_ backlog: FeedBacklog, after sequence: UInt64, epoch: Epoch = 1, bytesMax: Int = .max) -> [UInt64] {
        backlog.entries(after: FeedPosition(in: log, at: Version(epoch: epoch, sequence: sequence)), bytesMax: bytesMax)
            .map(\.version.sequence)
    }

    func test_entries_continueAcrossBlocks_butNeverAcrossAHole() {
        let backlog = FeedBacklog(bytesMax: .max, burstBytesMax: .max)
        add(1...2, to: backlog, atSecond: 0)
        add(3...4, to: backlog, atSecond: 5)
        add(7...8, to: backlog, atSecond: 5)
        XCTAssertEqual([0, 1, 4, 5, 6, 8].map { read(backlog, after: $0) }, [[1, 2, 3, 4], [2, 3, 4], [], [], [7, 8], []])
        XCTAssertEqual(read(backlog, after: 0, bytesMax: 1), [1])
        XCTAssertEqual(read(backlog, after: 9, epoch: 0), [])
    }

    func test_memory_exceedsItsLimitOnlyForRecentEntries_andNeverTheBurstLimit() {
        let backlog = FeedBacklog(bytesMax: 200_000, burstBytesMax: 1_000_000)
        add(1...900, to: backlog, atSecond: 0)
        XCTAssertEqual(read(backlog, after: 0).count, 900)
        add(901...2_000, to: backlog, atSecond: 1)
        XCTAssertLessThanOrEqual(backlog.bytes, 1_000_000)
        add(2_001...2_001, to: backlog, atSecond: 20)
        XCTAssertLessThanOrEqual(backlog.bytes, 200_000)
        XCTAssertEqual(read(backlog, after: 1_998), [1_999, 2_000, 2_001])
    }
}
