import Synchronization
import XCTest

@testable import TorcEngine

final class SlicedRunTests: XCTestCase {
    private func result<T>(of run: SlicedRun<T>?, by slice: Gate.Slice, between: () -> Void = {}) -> T? {
        let end = Date() + 60
        while let run, Date() < end {
            if case .finished(let result) = run.advance(by: slice) { return result }
            between()
        }
        return nil
    }

    func test_slicesOfPasses_letExactlySoManyThrough() {
        let gate = Gate()
        var passes = 0
        var seen: [Int] = []
        let run = SlicedRun(behind: gate) { (0..<7).map { _ in gate.pass { gate.pass { passes += 1 } } }.count }
        XCTAssertEqual(result(of: run, by: .passes(3)) { seen.append(passes) }, 7)
        XCTAssertEqual(seen, [3, 6])
    }

    func test_slicesOfTime_neverOverlapWithTheLoop() {
        let gate = Gate()
        let isInside = Atomic(false)
        var overlaps = 0
        let run = SlicedRun(behind: gate) {
            for _ in 0..<300 {
                gate.pass {
                    isInside.store(true, ordering: .sequentiallyConsistent)
                    usleep(30)
                    isInside.store(false, ordering: .sequentiallyConsistent)
                }
            }
            return true
        }
        let isDone = result(of: run, by: .time(.microseconds(100))) {
            if isInside.load(ordering: .sequentiallyConsistent) { overlaps += 1 }
        }
        XCTAssertEqual(isDone, true)
        XCTAssertEqual(overlaps, 0)
    }

    func test_run_thatComputesWithoutTheNode_doesNotHoldTheLoop() {
        let gate = Gate()
        let mayEnd = DispatchSemaphore(value: 0)
        let run = SlicedRun(behind: gate) { mayEnd.wait() }
        guard case .computing? = run?.advance(by: .time(.seconds(600))) else { return XCTFail() }
        mayEnd.signal()
        XCTAssertNotNil(result(of: run, by: .passes(1)))
    }

    func test_run_thatIsDropped_getsNoFurtherPass_andEnds() {
        let gate = Gate()
        let ended = expectation(description: "the thread ends")
        var passes = 0
        var run: SlicedRun<Void>? = SlicedRun(behind: gate) {
            while gate.pass({ passes += 1 }) != nil {}
            if gate.isAbandoned { ended.fulfill() }
        }
        _ = run?.advance(by: .passes(2))
        run = nil
        wait(for: [ended], timeout: 60)
        XCTAssertEqual(passes, 2)
    }
}
