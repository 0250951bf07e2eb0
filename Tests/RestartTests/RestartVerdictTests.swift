import TorcClient
import XCTest

@testable import TorcRestart

final class RestartVerdictTests: XCTestCase {
    /// - Parameter starts: of n1, n2 and n3; nil for a node that does not answer.
    private func view(_ starts: [Int?], leads: Int = 16384, waiting: String = "") throws -> TorcStatus {
        let leader = starts.firstIndex { $0 != nil }
        let nodes = starts.enumerated().map { index, start in
            let facts = start.map { #","holds":16384,"leads":\#(index == leader ? leads : 0),"started_at_ms":\#($0)"# }
            return #"{"id":"n\#(index + 1)","addr":"host:\#(index + 1)"\#(facts ?? "")}"#
        }
        let json = #"{"ring":{"replicas":3},"nodes":[\#(nodes.joined(separator: ","))],"waiting":[\#(waiting)]}"#
        return try XCTUnwrap(TorcStatus(json: Array(json.utf8)))
    }

    private func verdict(
        _ views: TorcStatus..., commands: [RestartProcess.State] = [.succeeded, .succeeded, .succeeded]
    ) throws -> RestartVerdict {
        let before = RingSurvey(views: [try view([1, 1, 1])])
        let plan = RestartPlan(before: before, nodes: Array(before.running.prefix(commands.count)))
        return RestartVerdict(plan, commands: commands, RingSurvey(views: views))
    }

    func test_verdict_whenAllServeWithNewStarts_isSuccess() throws {
        XCTAssertEqual(try verdict(view([2, 2, 2])), .succeeded(try view([2, 2, 2])))
    }

    func test_verdict_whileAnythingIsMissing_isPendingAndSaysWhat() throws {
        let loading = #"{"node":"n2","what":"readiness","waiting_for":"its data"}"#
        let cases = [
            (try verdict(), "n1 is not back"),
            (try verdict(view([2, 2, 1])), "the command has not restarted n3. Go on with -all -only n3"),
            (try verdict(view([2, 2, nil])), "n3 is not back. Read the log of n3"),
            (try verdict(view([2, 2, nil]), view([nil, nil, 2])), "do not all reach each other"),
            (try verdict(view([2, 2, 2], leads: 16383)), "some keys have no leader"),
            (try verdict(view([2, 2, 2], waiting: loading)), "n2 waits for its data"),
            (try verdict(view([2, 2, 2]), commands: [.succeeded, .running, .succeeded]), "n2 is still running"),
            (try verdict(view([2, 2, nil]), commands: [.succeeded, .succeeded]), "n3 no longer answers"),
        ]
        for (verdict, words) in cases {
            guard case .pending(let reason) = verdict else { return XCTFail("\(words): \(verdict)") }
            XCTAssertTrue(reason.contains(words), reason)
        }
    }

    func test_verdict_whenACommandFailsThoughItsNodeRestarts_isFailure() throws {
        XCTAssertEqual(
            try verdict(view([2, 2, 2]), commands: [.succeeded, .failed("was killed"), .succeeded]),
            .failed("the command for n2 was killed. Go on with -all -only n2"))
    }

    func test_servesAllSlots_atALeaderWithoutFollowers_isFalse() throws {
        XCTAssertFalse(try view([1, nil, nil]).servesAllSlots)
        XCTAssertTrue(try view([1, 1, nil]).servesAllSlots)
    }

    func test_pauseMeter_overSeveralGaps_keepsTheLongestFromQuestionToAnswer() {
        let start = ContinuousClock.now
        var meter = PauseMeter(startingAt: start)
        for (asked, answered) in [(1, 2), (8, 9), (10, 11)] {
            meter.noteServing(askedAt: start + .seconds(asked), answeredAt: start + .seconds(answered))
        }
        XCTAssertEqual(meter.longestPause, .seconds(8))
    }
}
