import XCTest

@testable import TorcCommands

final class LargeReplyTests: XCTestCase {
    /// A copy cannot be interrupted, and one of 128 MiB would hold the loop for most of a second.
    func test_readOfALargeString_leavesTheLoopBeforeItCopies() {
        let slot = OneSlot()
        slot.run("SETRANGE large 5000000 x")
        var copied: [Int] = []
        slot.context.leaveLoop = { [unowned slot] in
            copied.append(slot.context.reply.output.count)
            return true
        }
        for line in ["GET large", "MGET none large", "GETRANGE large 0 -1"] {
            copied = []
            XCTAssertTrue(slot.run(line).hasPrefix("-"), line)
            XCTAssertEqual(copied.map { $0 < 100 }, [true], line)
        }
        XCTAssertEqual(slot.run("GETRANGE large -1 -1"), "$1 x")
    }
}
