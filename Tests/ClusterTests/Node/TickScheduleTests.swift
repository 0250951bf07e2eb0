import TorcBase
import TorcModel
import XCTest

@testable import TorcCluster

final class TickScheduleTests: XCTestCase {
    private var ticks = TickSchedule(now: .zero)
    private var now = Instant.zero

    private func tick(count: Int = 1, mayIdle: Bool = true) {
        for _ in 0..<count {
            now = ticks.dueAt
            ticks.onTick(now: now, ringTime: Timestamp(milliseconds: now.microseconds / 1_000 + 70), mayIdle: mayIdle)
        }
    }

    func test_aSecondWithoutWork_movesTicksToMultiplesOfTheRingsTime() {
        tick(count: 20)
        XCTAssertFalse(ticks.isIdle)
        tick()
        XCTAssertEqual(ticks.dueAt, .zero + .milliseconds(1_180))
        tick(count: 2)
        XCTAssertEqual(ticks.dueAt, .zero + .milliseconds(1_680))
        XCTAssertEqual(ticks.intervals, 5)
    }

    func test_activity_bringsTheTickForward_andThatTickMakesUpForTheGap() {
        tick(count: 30)
        now = now + .milliseconds(150)
        ticks.noteActivity()
        ticks.endIdleTurn(now: now, mayIdle: true, silence: .zero)
        XCTAssertEqual(ticks.dueAt, now)
        tick()
        XCTAssertEqual(ticks.intervals, 3)
        XCTAssertEqual(ticks.dueAt, now + TickSchedule.interval)
    }

    func test_lateKeepAlive_bringsTheTickForward_untilItArrives() {
        tick(count: 30)
        ticks.endIdleTurn(now: now, mayIdle: true, silence: .milliseconds(250))
        XCTAssertEqual(ticks.dueAt, now + .milliseconds(100))
        ticks.endIdleTurn(now: now, mayIdle: true, silence: .zero)
        XCTAssertEqual(ticks.dueAt, now + TickSchedule.idleInterval)
    }

    func test_keepAlive_isDueIfTheNextTickWouldBeTooLate() {
        tick(count: 30, mayIdle: false)
        XCTAssertEqual([150, 200].map { ticks.isKeepAliveDue(after: .milliseconds($0)) }, [false, true])
        tick(count: 30)
        XCTAssertTrue(ticks.isKeepAliveDue(after: .milliseconds(150)))
    }
}
