import Foundation
import Synchronization
import XCTest

@testable import TorcSimulator

extension SweepSummary {
    /// Runs the seeds on all cores, and begins no further one once `limit` has passed.
    init(of seeds: Range<UInt64>, within limit: Duration? = nil) {
        let begin = ContinuousClock.now
        let summary = Mutex(SweepSummary())
        Sweep(PlanRequest(seed: 0), seeds: seeds) { result in
            summary.withLock { $0.add(result) }
            return limit.map { ContinuousClock.now - begin < $0 } ?? true
        }.run(jobs: ProcessInfo.processInfo.activeProcessorCount)
        self = summary.withLock { $0 }
    }

    func assertNoFailure() {
        for result in failed {
            XCTFail("seed \(result.seed): \(result.failure.map { "\($0)" } ?? "")\nagain: torc-sim -replay \(result.seed) -trace")
        }
    }
}
