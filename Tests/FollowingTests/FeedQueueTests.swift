import TorcFeed
import TorcModel
import XCTest

@testable import TorcBackups
@testable import TorcFollowing

final class FeedQueueTests: XCTestCase {
    private func chunk(_ name: String, isConsistent: Bool? = nil, isStart: Bool = false) -> FeedChunk {
        let time = Timestamp(milliseconds: 1)
        var chunk = FeedChunk(endingAt: FeedProgress([]))
        chunk.point = isConsistent.map { .init(cut: 1, time: time, latestWrite: time, isConsistent: $0) }
        (chunk.records, chunk.isStart) = (Array(name.utf8), isStart)
        return chunk
    }

    private func add(_ chunks: FeedChunk..., to queue: FeedQueue) throws -> String {
        for chunk in chunks { try queue.add(chunk) }
        var taken = ""
        while let bytes = try queue.take() {
            taken += String(decoding: try XCTUnwrap(BackupReader.decode(bytes) as FeedChunk?).records, as: UTF8.self)
        }
        return taken
    }

    func test_chunks_areGivenOutAtOnce() throws {
        XCTAssertEqual(try add(chunk("a"), chunk("b", isStart: true), chunk("c"), to: FeedQueue()), "abc")
    }

    func test_queueThatIsNeverEmpty_freesWhatWasTaken() throws {
        let queue = try FeedQueue(awaitsPoints: true, fileBytes: 500)
        XCTAssertEqual(try add(chunk("0"), to: queue), "")
        for number in 1...200 {
            XCTAssertEqual(try add(chunk(".", isConsistent: true), chunk("\(number)"), to: queue), "\(number - 1).")
            XCTAssertLessThan(queue.storedBytes, 1_500)
        }
    }

    func test_queue_continuesWithoutGap_onlyIfAPointIsReadyAndNoStartWaits() throws {
        let queue = try FeedQueue(awaitsPoints: true)
        var answers: [Bool] = []
        for next in [chunk("a"), chunk("b", isConsistent: true), chunk("c", isStart: true), chunk("d", isConsistent: true)] {
            try queue.add(next)
            answers.append(queue.continuesWithoutGap)
        }
        while try queue.take() != nil { answers.append(queue.continuesWithoutGap) }
        XCTAssertEqual(answers, [false, true, false, false, false, false, true, false])
    }

    func test_chunksOfAStandby_waitForAConsistentPoint_andAreDroppedAtAGap() throws {
        let queue = try FeedQueue(awaitsPoints: true)
        XCTAssertEqual(try add(chunk("a", isConsistent: true), chunk("b"), chunk("c", isConsistent: false), to: queue), "a")
        XCTAssertEqual(try add(chunk("d", isConsistent: true), chunk("lost"), to: queue), "bcd")
        XCTAssertEqual(try add(chunk("e", isStart: true), chunk("f", isConsistent: true), to: queue), "ef")
    }
}
