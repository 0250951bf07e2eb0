import TorcBase
import TorcModel
import TorcRequests
import XCTest

@testable import TorcKeyspace

final class FeedFollowersTests: XCTestCase {
    private var followers = FeedFollowers(forgettingAfter: .seconds(10))

    private func position(_ sequence: UInt64, shape: Epoch = 1) -> FeedPosition {
        FeedPosition(in: FeedPosition.Log(shard: ShardID(0)!, shape: shape), at: Version(epoch: shape, sequence: sequence))
    }

    private func note(_ follower: UInt64, at sequence: UInt64, isAnnounced: Bool = false, second: Int = 0) {
        followers.note(
            FeedBookmark(of: follower, at: [position(sequence)]), isAnnounced: isAnnounced, now: .zero + .seconds(second))
    }

    func test_entry_isNeededAfterTheBookmark_andInALogThatItDoesNotList() {
        XCTAssertFalse(followers.need(position(6), now: .zero))
        note(1, at: 5)
        XCTAssertEqual(
            [position(5), position(6), position(1, shape: 2)].map { followers.need($0, now: .zero) }, [false, true, true])
    }

    func test_droppedEntry_endsOnlyTheSilentFollowersThatLackIt() {
        note(1, at: 5)
        note(2, at: 8, second: 5)
        followers.noteDropped(position(5), now: .zero + .seconds(11))
        XCTAssertTrue(followers.need(position(6), now: .zero + .seconds(11)))
        followers.noteDropped(position(9), now: .zero + .seconds(11))
        XCTAssertEqual([8, 9].map { followers.need(position($0), now: .zero + .seconds(11)) }, [false, true])
    }

    func test_tooManyFollowers_needEverythingForAWhile() {
        for follower: UInt64 in 1...1_000 { note(follower, at: 5) }
        XCTAssertEqual(followers.takeUnannounced().count, 64)
        XCTAssertEqual([9, 11].map { followers.need(position(1), now: .zero + .seconds($0)) }, [true, false])
    }

    func test_takeUnannounced_givesTheLatestOfEachDirectFollowerOnce() {
        note(1, at: 5)
        note(1, at: 6)
        note(2, at: 7, isAnnounced: true)
        XCTAssertEqual(followers.takeUnannounced(), [FeedBookmark(of: 1, at: [position(6)])])
        XCTAssertEqual(followers.takeUnannounced(), [])
    }
}
