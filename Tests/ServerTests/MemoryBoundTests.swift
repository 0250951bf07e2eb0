import XCTest

@testable import TorcServer

final class MemoryBoundTests: XCTestCase {
    private func sampled(tableMiB: Int, residentMiB: Int) -> MemoryBound {
        var bound = MemoryBound(memoryBytes: 100 << 20)
        bound.onTick(tableBytes: { tableMiB << 20 }, residentBytes: { residentMiB << 20 })
        return bound
    }

    func test_bound_withRoomToSpare_asksNothingOfTheTable() {
        let bound = sampled(tableMiB: 100, residentMiB: 200)
        XCTAssertEqual([bound.borrowedBytes, bound.excessBytes], [0, 0])
        XCTAssertNil(bound.warning)
    }

    func test_bound_nearlyReached_borrowsTheSameWhileTheTableShrinks() {
        let before = sampled(tableMiB: 100, residentMiB: 305)
        XCTAssertEqual([before.borrowedBytes, before.excessBytes], [20 << 20, 0])
        XCTAssertEqual(sampled(tableMiB: 80, residentMiB: 285).borrowedBytes, 20 << 20)
    }

    func test_bound_exceeded_saysByHowMuch() {
        let bound = sampled(tableMiB: 50, residentMiB: 400)
        XCTAssertEqual(bound.excessBytes, 83 << 20)
        XCTAssertEqual(bound.warning?.hasPrefix("it takes 400 MiB of memory, and -memory allows 317 MiB in all"), true)
    }

    func test_bound_withoutALimit_isNeverExceeded() {
        var bound = MemoryBound(memoryBytes: .max)
        bound.onTick(tableBytes: { 0 }, residentBytes: { 1 << 40 })
        XCTAssertEqual([bound.borrowedBytes, bound.excessBytes], [0, 0])
    }
}
