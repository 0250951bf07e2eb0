import Foundation
import TorcCluster
import XCTest

@testable import TorcSimulator

/// Searches seeds that no run has tried. Its result does not depend on the commit alone, so the gate leaves it out.
final class FreshSeedTests: XCTestCase {
    /// For a minute, or for as many seconds as TORC_SIM_SECONDS says. TORC_SIM_FROM names the first seed.
    func test_freshSeeds_holdEveryLaw() {
        let seconds = ProcessInfo.processInfo.environment["TORC_SIM_SECONDS"].flatMap { Int64($0) } ?? 60
        let first =
            ProcessInfo.processInfo.environment["TORC_SIM_FROM"].flatMap { UInt64($0) }
            ?? .random(in: 1_000_000..<1_000_000_000_000)
        // Unbuffered, since a broken invariant ends the process.
        FileHandle.standardError.write(Data("fresh seeds from \(first) on, for \(seconds) s\n".utf8))
        let summary = SweepSummary(of: first..<(first + 1_000_000_000), within: .seconds(seconds))
        print(
            "\(summary.runs) runs, \(summary.elapsed.wholeMilliseconds / 1_000) s of virtual time, "
                + "\(summary.counters.operations) operations, \(summary.counters.faults) faults, "
                + "\(summary.failed.count) failed")
        XCTAssertGreaterThan(summary.runs, 0)
        summary.assertNoFailure()
    }
}
