import TorcBase
import TorcModel
import TorcRequests
import XCTest

@testable import TorcKeyspace

final class FeedBacklogTests: XCTestCase {
    private let log = FeedPosition.Log(shard: ShardID(0)!, shape: 1)

    private func makeBacklog(bytesMax: Int, burstBytesMax: Int) -> FeedBacklog {
        FeedBacklog(
            bytesMax: bytesMax, burstBytesMax: burstBytesMax, burstSpan: .seconds(10),
            followers: FeedFollowers(forgettingAfter: .seconds(10)))
    }

    private func note(follower: UInt64, at sequence: UInt64, in backlog: FeedBacklog) {
        let position = FeedPosition(in: log, at: Version(epoch: 1, sequence: sequence))
        backlog.followers.note(FeedBookmark(of: follower, at: [position]), isAnnounced: false, now: .zero)
        backlog.expire(olderThan: .seconds(900), now: .zero)
    }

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
        let backlog = makeBacklog(bytesMax: .max, burstBytesMax: .max)
        add(1...2, to: backlog, atSecond: 0)
        add(3...4, to: backlog, atSecond: 5)
        add(7...8, to: backlog, atSecond: 5)
        XCTAssertEqual([0, 1, 4, 5, 6, 8].map { read(backlog, after: $0) }, [[1, 2, 3, 4], [2, 3, 4], [], [], [7, 8], []])
        XCTAssertEqual(read(backlog, after: 0, bytesMax: 1), [1])
        XCTAssertEqual(read(backlog, after: 9, epoch: 0), [])
    }

    func test_memory_exceedsItsLimitOnlyForRecentEntries_andNeverTheBurstLimit() {
        let backlog = makeBacklog(bytesMax: 200_000, burstBytesMax: 1_000_000)
        note(follower: 1, at: 0, in: backlog)
        add(1...900, to: backlog, atSecond: 0)
        XCTAssertEqual(read(backlog, after: 0).count, 900)
        add(901...2_000, to: backlog, atSecond: 1)
        XCTAssertLessThanOrEqual(backlog.bytes, 1_000_000)
        add(2_001...2_001, to: backlog, atSecond: 20)
        backlog.expire(olderThan: .seconds(900), now: .zero + .seconds(20))
        XCTAssertLessThanOrEqual(backlog.bytes, 200_000)
        XCTAssertEqual(read(backlog, after: 1_998), [1_999, 2_000, 2_001])
    }

    func test_burst_isDroppedUpToTheSlowestFollower_butNotBelowTheLimit() {
        let backlog = makeBacklog(bytesMax: 300_000, burstBytesMax: .max)
        for follower: UInt64 in [1, 2] { note(follower: follower, at: 0, in: backlog) }
        add(1...2_000, to: backlog, atSecond: 0)
        note(follower: 1, at: 2_000, in: backlog)
        XCTAssertEqual(read(backlog, after: 0).count, 2_000)
        note(follower: 2, at: 1_000, in: backlog)
        XCTAssertEqual([800, 1_000].map { read(backlog, after: $0).count }, [0, 1_000])
        note(follower: 2, at: 2_000, in: backlog)
        XCTAssertEqual([1_690, 1_850].map { read(backlog, after: $0).count }, [0, 150])
    }

    func test_burst_afterALongOutage_isKeptForAFollowerThatIsStillSilent() {
        let backlog = makeBacklog(bytesMax: 200_000, burstBytesMax: .max)
        add(1...500, to: backlog, atSecond: 0)
        note(follower: 1, at: 500, in: backlog)
        add(501...1_000, to: backlog, atSecond: 30)
        backlog.expire(olderThan: .seconds(900), now: .zero + .seconds(31))
        XCTAssertEqual([499, 500].map { read(backlog, after: $0).count }, [0, 500])
    }

    func test_burst_isNotKeptForASilentFollowerThatCannotResume() {
        let backlog = makeBacklog(bytesMax: 200_000, burstBytesMax: .max)
        note(follower: 1, at: 0, in: backlog)
        add(1...1, to: backlog, atSecond: 0)
        add(2...1_000, to: backlog, atSecond: 30)
        backlog.expire(olderThan: .seconds(900), now: .zero + .seconds(31))
        XCTAssertLessThanOrEqual(backlog.bytes, 200_000)
    }

    func test_largeBurst_isFreedInSteps_thatKeepUpWithNewEntries() {
        let backlog = makeBacklog(bytesMax: 0, burstBytesMax: .max)
        add(1...12_000, to: backlog, atSecond: 0)
        note(follower: 1, at: 0, in: backlog)
        note(follower: 1, at: 12_000, in: backlog)
        XCTAssertTrue((3_000_000...4_000_000).contains(backlog.bytes), "\(backlog.bytes)")
        add(12_001...24_000, to: backlog, atSecond: 0)
        note(follower: 1, at: 24_000, in: backlog)
        XCTAssertEqual(backlog.bytes, 0)
    }
}
