import XCTest

@testable import TorcStorage

final class DiskRoomTests: XCTestCase {
    /// Who looks may be late: what comes meanwhile must not fill the disk.
    func test_whatComesSinceTheLastLook_counts() throws {
        let room = DiskRoom(path: "/tmp")
        try XCTSkipIf(room.isShort, "this disk has no room")
        let free = try XCTUnwrap(FileSystem.space("/tmp")).free
        room.take(1)
        XCTAssertFalse(room.isShort)
        room.take(Int(clamping: free) / 2)
        XCTAssertTrue(room.isShort)
        room.look(waiting: 0)
        XCTAssertFalse(room.isShort)
    }

    func test_copy_thatNobodyLooksAt_stopsWhileAMergeStillFits() {
        let chunk = 1 << 20
        for total: UInt64 in [512 << 20, 8 << 30, 1 << 40] {
            let room = DiskRoom(path: "/tmp")
            let merge = DiskTuning(diskBytes: total).rocks.deepMergeBytesMax
            var free = min(Int(total / 6), DiskRoom.reserveMax) + merge - 1
            room.note(free: free, of: total, waiting: merge)
            XCTAssertTrue(room.isShort)
            XCTAssertFalse(room.isNearlyFull)
            while !room.isNearlyFull, free > 0 {
                room.take(chunk)
                // In the log, and in a table file.
                free -= 2 * chunk
            }
            XCTAssertGreaterThan(free, merge + 4 * chunk, "a disk of \(total) bytes")
        }
    }
}
