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

    func test_slowRounds_complainFromTheFourth_untilTwelveGoodOnes() {
        var rounds = SlowRounds()
        let states = Array("x...x...x...x...........x............xxx").map { mark in
            rounds.add(isSlow: mark == "x")
            return rounds.isComplaining ? "!" : " "
        }
        XCTAssertEqual(states.joined(), String(repeating: " ", count: 12) + String(repeating: "!", count: 24) + "    ")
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
