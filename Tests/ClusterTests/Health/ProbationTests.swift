import TorcBase
import XCTest

@testable import TorcCluster

final class ProbationTests: XCTestCase {
    private var (probation, now) = (Probation(), Instant.zero + .seconds(1))

    /// Degrades the node for a moment, and counts the seconds until it may lead.
    private func quietSeconds() -> Int {
        probation.note(isUnfit: true, now: now)
        var seconds = 0
        while !probation.mayLead(now: now) {
            (now, seconds) = (now + .seconds(1), seconds + 1)
            probation.note(isUnfit: false, now: now)
        }
        return seconds
    }

    func test_relapses_doubleThePeriod_upToALimit_untilTheyAreForgotten() {
        XCTAssertTrue(probation.mayLead(now: now))
        XCTAssertEqual((0..<6).map { _ in quietSeconds() }, [5, 10, 20, 40, 80, 80])
        now = now + .seconds(820)
        XCTAssertEqual(quietSeconds(), 5)
    }

    func test_slowRounds_complainFromTheFourth_untilManyGoodOnes_andAtOnceAfterARelapse() {
        var rounds = SlowRounds()
        // For each group of a slow round and so many good ones, in how many of its rounds there is a complaint.
        let counts = [3, 3, 3, 63, 64, 3, 3].map { good in
            (0...good).count { index in
                rounds.add(isSlow: index == 0)
                return rounds.isComplaining
            }
        }
        XCTAssertEqual(counts, [0, 0, 0, 24, 24, 0, 0])
    }

    func test_slowRounds_secondAComplaint_afterTwoRecentSlowOnes() {
        for (slow, good, isComplaining) in [(1, 0, false), (2, 11, true), (2, 12, false)] {
            var rounds = SlowRounds()
            for round in 0..<(slow + good) { rounds.add(isSlow: round < slow) }
            rounds.second()
            XCTAssertEqual(rounds.isComplaining, isComplaining, "\(slow), \(good)")
        }
    }

    func test_slowRounds_complainOfASecondSilence_onlyIfItComesSoon() {
        for (gap, isComplaining) in [(0, false), (8, true), (119, true), (120, false)] {
            var rounds = SlowRounds()
            for _ in 0..<50 { rounds.addSilence() }
            for _ in 0..<gap { rounds.add(isSlow: false) }
            rounds.addSilence()
            XCTAssertEqual(rounds.isComplaining, isComplaining, "\(gap)")
        }
    }
}
