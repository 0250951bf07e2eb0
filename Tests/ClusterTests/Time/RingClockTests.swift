import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster

final class RingClockTests: XCTestCase {
    private static let year: Int64 = 365 * 86_400_000
    private static let hour: Int64 = 3_600_000

    /// Some machines with clocks of their own that tell each other what these show, over a network with delays.
    private struct Machines {
        /// Milliseconds; the true time.
        var now: Int64 = 2 * RingClockTests.year
        /// How far each clock is off.
        var errors: [Int64]
        var clocks: [RingClock]
        /// Of a question and of its answer, at most.
        var wayMax: Int64 = 0
        private var random = Random(seed: 1)

        init(_ errors: [Int64]) {
            self.errors = errors
            clocks = errors.map { _ in RingClock() }
        }

        func monotonic(_ index: Int, _ time: Int64) -> Instant {
            Instant(microseconds: UInt64((time - RingClockTests.year + Int64(index) * 777_777) * 1_000))
        }

        func wall(_ index: Int) -> Timestamp { Timestamp(milliseconds: UInt64(now + errors[index])) }

        /// How far the time by which that one goes is off.
        mutating func error(_ index: Int) -> Int64 {
            Int64(clocks[index].time(monotonic(index, now), wall(index)).milliseconds) - now
        }

        /// - Parameter isAsked: else `one` says so by itself.
        mutating func tell(_ one: Int, to other: Int, isAsked: Bool = true) {
            let asked = now
            now += .random(in: 0...wayMax, using: &random)
            let time = clocks[one].time(monotonic(one, now), wall(one))
            let number = isAsked ? monotonic(other, asked).microseconds : 0
            let word = clocks[one].word(asked: number, wall(one), time: time)
            now += .random(in: 0...wayMax, using: &random)
            clocks[other].hear(word, of: NodeID("n\(one)")!, at: monotonic(other, now), slept: .zero, wall(other))
        }

        mutating func tellAll() {
            for one in errors.indices { for other in errors.indices where other != one { tell(one, to: other) } }
        }

        mutating func errorsOfAll() -> [Int64] { errors.indices.map { error($0) } }
    }

    /// How far the time of a node may be off, in milliseconds, where the right clocks are right to some.
    private static let most = RingClock.tolerance / 1_000 + 20

    func test_time_alone_isTheOwnClocks() {
        var machines = Machines([12_345])
        XCTAssertEqual(machines.error(0), 12_345)
        machines.errors[0] = -Self.year
        XCTAssertEqual(machines.error(0), -Self.year)
        XCTAssertEqual(machines.clocks[0].error, 0)
    }

    func test_time_oneClockWrong_isTheOthersThere_andTheirsStaysToTheMillisecond() {
        for wrong in [Self.hour, -Self.hour, Self.year, -Self.year, 2_000, -2_000] {
            var machines = Machines([3, wrong, -7])
            machines.tellAll()
            XCTAssertEqual(machines.error(0), 3)
            XCTAssertEqual(machines.error(2), -7)
            XCTAssertEqual(machines.error(1), -2, accuracy: 6, "\(wrong)")
            XCTAssertEqual(machines.clocks[1].error / 1_000, wrong, accuracy: 20)
            XCTAssertEqual(machines.clocks[0].error / 1_000, 0, accuracy: 10)
            XCTAssertFalse(machines.clocks[1].isDisputed)
        }
    }

    /// The invariant, with any clocks of which more than half are right.
    func test_time_minorityWrongAndAnyDelays_keepsTheInvariant() {
        var random = Random(seed: 5)
        for _ in 0..<300 {
            let count = Int.random(in: 2...7, using: &random)
            let wrong = Int.random(in: 0...((count - 1) / 2), using: &random)
            let epsilon = RingClock.tolerance / 4_000 - 1
            var machines = Machines(
                (0..<count).map { index in
                    index < wrong
                        ? .random(in: -Self.year...Self.year, using: &random) : .random(in: -epsilon...epsilon, using: &random)
                })
            machines.wayMax = [0, 5, 2_000][Int.random(in: 0..<3, using: &random)]
            machines.tellAll()
            for index in 0..<count where index >= wrong {
                XCTAssertEqual(machines.error(index), machines.errors[index], "\(machines.errors)")
            }
            for index in 0..<wrong {
                let error = machines.error(index)
                XCTAssertLessThanOrEqual(error, epsilon + Self.most, "\(machines.errors)")
                XCTAssertGreaterThanOrEqual(error, -epsilon - Self.most - 2 * machines.wayMax, "\(machines.errors)")
            }
        }
    }

    func test_time_ownClockJumps_staysAtOnceWithoutAWordOfOthers() {
        var machines = Machines([0, 0, 0])
        machines.tellAll()
        for jump in [Self.hour, -Self.hour, Self.year] {
            machines.errors[0] = jump
            machines.now += 60_000
            XCTAssertLessThanOrEqual(abs(machines.error(0)), Self.most)
        }
        machines.errors[0] = 0
        XCTAssertEqual(machines.error(0), 0)
    }

    func test_time_mostClocksAreSetAnew_followsThem() {
        var machines = Machines([-Self.year, -Self.year, -Self.year])
        machines.tellAll()
        machines.errors[0] = 0
        machines.tellAll()
        for error in machines.errorsOfAll() { XCTAssertEqual(error, -Self.year, accuracy: 20) }
        machines.errors[1] = 0
        machines.tellAll()
        XCTAssertLessThanOrEqual(machines.errorsOfAll().map(abs).max() ?? .max, Self.most)
    }

    // MARK: Half against half

    func test_time_secondNodeJoins_ringGoesOnByTheFirst() {
        for wrong in [Self.year, -Self.year] {
            var machines = Machines([0, wrong])
            machines.clocks[0].beginAlone()
            // As on a new connection, in either order.
            machines.tell(1, to: 0, isAsked: false)
            machines.tell(0, to: 1, isAsked: false)
            XCTAssertEqual(machines.error(0), 0)
            XCTAssertLessThanOrEqual(abs(machines.error(1)), Self.most)
            for _ in 0..<3 { machines.tellAll() }
            XCTAssertEqual(machines.error(0), 0)
            XCTAssertLessThanOrEqual(abs(machines.error(1)), Self.most)
            XCTAssertTrue(machines.clocks[1].isDisputed)
            XCTAssertEqual(machines.clocks[1].error / 1_000, wrong, accuracy: 20)
        }
    }

    func test_time_ofTwoOneJumps_ringGoesOnAsItWent() {
        for jump in [Self.hour, -Self.hour] {
            var machines = Machines([0, 0])
            machines.tellAll()
            machines.errors[0] = jump
            XCTAssertLessThanOrEqual(abs(machines.error(0)), Self.most)
            for _ in 0..<3 { machines.tellAll() }
            XCTAssertLessThanOrEqual(abs(machines.error(0)), Self.most)
            XCTAssertEqual(machines.error(1), 0)
        }
    }

    func test_time_twoThatBothJustStarted_bothGoByTheEarlier() {
        var machines = Machines([Self.hour, 0])
        for _ in 0..<3 {
            machines.tellAll()
            XCTAssertLessThanOrEqual(machines.errorsOfAll().map(abs).max() ?? .max, Self.most)
        }
    }

    func test_time_twoThatDriftApart_stayTogether() {
        var machines = Machines([0, 0])
        for second in 0..<1_000 {
            machines.errors = [Int64(second) * 5, Int64(second) * -5]
            machines.tellAll()
            let errors = machines.errorsOfAll()
            XCTAssertLessThanOrEqual(abs(errors[0] - errors[1]), Self.most + 20, "\(second)")
        }
    }

    /// A node with a wrong clock hears the first of the others before it can lead anything.
    func test_time_afterARestart_isTheRingsFromTheFirstWordOn() {
        for wrong in [Self.year, -Self.year] {
            var machines = Machines([wrong, 0, 0])
            machines.tellAll()
            machines.clocks[0] = RingClock()
            machines.tell(2, to: 0, isAsked: false)
            XCTAssertLessThanOrEqual(abs(machines.error(0)), Self.most)
            machines.tell(2, to: 0)
            XCTAssertLessThanOrEqual(abs(machines.error(0)), Self.most)
        }
    }

    // MARK: Who is away, and nonsense

    func test_time_othersAway_goesOnByWhatTheyShowed_untilTheyAreForgotten() {
        var machines = Machines([Self.hour, 0, 0])
        machines.tellAll()
        machines.now += Self.hour
        XCTAssertLessThanOrEqual(abs(machines.error(0)), Self.most)
        machines.clocks[0].forget(NodeID("n1")!)
        machines.clocks[0].forget(NodeID("n2")!)
        XCTAssertEqual(machines.error(0), Self.hour)
    }

    func test_hear_timesBeyondAllLimits_doNotTrap() {
        let times: [UInt64] = [0, 1, 1 << 50, .max]
        for wall in times {
            for ring in times {
                for asked in [0, 1, UInt64.max] {
                    var clock = RingClock()
                    let now = Instant(microseconds: 5)
                    for node in ["a", "b", "c"] {
                        clock.hear(
                            ClockWord(asked: asked, wall: Timestamp(milliseconds: wall), ring: Timestamp(milliseconds: ring)),
                            of: NodeID(node)!, at: now, slept: .seconds(1 << 40), Timestamp(milliseconds: 77))
                        _ = clock.time(now, Timestamp(milliseconds: .max))
                        _ = clock.time(now, Timestamp(milliseconds: 0))
                    }
                }
            }
        }
    }

    // MARK: In words

    func test_trouble_words_areTheTwoLargestUnits() {
        func words(_ seconds: Int64, _ isDisputed: Bool = false) -> String {
            ClockTrouble(error: seconds * 1_000_000, isDisputed: isDisputed).words
        }
        XCTAssertEqual(words(7_380), "2 h 3 min ahead of the others")
        XCTAssertEqual(words(-7_200), "2 h behind the others")
        XCTAssertEqual(words(1), "1 s ahead of the others")
        XCTAssertEqual(words(366 * 86_400 + 59), "366 d ahead of the others")
        XCTAssertTrue(words(90, true).hasPrefix("1 min 30 s ahead of the ring's time, "))
    }
}
