import XCTest

@testable import TorcStorage

final class DiskTuningTests: XCTestCase {
    private func tuning(diskMiB: UInt64, memoryMiB: Int) -> DiskTuning {
        var tuning = DiskTuning(diskBytes: diskMiB << 20)
        tuning.limitMemory(to: memoryMiB << 20)
        return tuning
    }

    func test_unreadLog_isLimitedByTheDiskAndByTheMemory_whicheverIsTighter() {
        for (disk, memory, limit) in [(512, 16_384, 64), (100_000, 512, 128), (4_096, 1_024, 256), (1_024, 2_048, 128)] {
            let tuning = tuning(diskMiB: UInt64(disk), memoryMiB: memory)
            XCTAssertEqual(tuning.behindBytesMax, limit << 20, "disk \(disk), memory \(memory)")
            XCTAssertLessThanOrEqual(tuning.copyBehindBytesMax, tuning.behindBytesMax / 2)
            XCTAssertFalse(tuning.pausesForBursts, "writers would wait for a thread that pauses")
        }
    }

    func test_largeDiskAndMemory_keepTheDefaults() {
        let tuning = tuning(diskMiB: 8_192, memoryMiB: 4_096)
        XCTAssertEqual(tuning.behindBytesMax, DiskTuning().behindBytesMax)
        XCTAssertTrue(tuning.pausesForBursts)
    }

    func test_segmentGrowth_staysWithinAPartOfTheDisk() {
        let disks: [UInt64] = [64 << 20, 2 << 30, 4 << 30, 1 << 40]
        XCTAssertEqual(disks.map { DiskTuning(diskBytes: $0).segmentGrowthMax }, [1, 1, 2, 8])
    }
}
