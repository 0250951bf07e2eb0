import TorcBase
import TorcModel
import XCTest

@testable import TorcControl

final class InquiriesTests: XCTestCase {
    private let nodes = ["a", "b", "c"].compactMap { NodeID($0) }
    private let begin = Instant(microseconds: 1_000_000)

    private func finish(_ inquiries: inout Inquiries<Int>) {
        for tell in inquiries.removeFinished() { tell() }
    }

    func test_whoAsked_hearsOnce_ofAllThatAnswered() {
        var inquiries = Inquiries<Int>()
        var heard: [[NodeID: Int]] = []
        let number = inquiries.begin(awaiting: nodes, now: begin) { heard.append($0) }
        for node in nodes {
            XCTAssertEqual(heard, [])
            inquiries.onAnswer(1, from: node, number: number)
            inquiries.onAnswer(2, from: node, number: number)
            inquiries.onAnswer(3, from: node, number: number + 1)
            finish(&inquiries)
            finish(&inquiries)
        }
        XCTAssertEqual(heard, [[nodes[0]: 1, nodes[1]: 1, nodes[2]: 1]])
    }

    func test_whoIsSilent_isAwaitedShortly_whoIsBusy_longer_whoIsGone_noMore() {
        var inquiries = Inquiries<Int>()
        var heardAt: Int64?
        var now = begin
        for (silent, gone, span) in [(0, 3, 3_000), (3, 0, 500), (0, 0, 3_000), (2, 1, 500)] as [(Int, Int, Int64)] {
            heardAt = nil
            _ = inquiries.begin(awaiting: nodes, now: now) { _ in heardAt = 0 }
            let since = now
            for node in nodes.suffix(gone) { inquiries.forget(node) }
            finish(&inquiries)
            while heardAt == nil, now.since(since) < .seconds(9) {
                now = now + .milliseconds(50)
                inquiries.expire(now: now) { self.nodes.prefix(silent).contains($0) }
                finish(&inquiries)
            }
            XCTAssertEqual(now.since(since), .milliseconds(gone == 3 ? 0 : span), "\(silent) silent, \(gone) gone")
        }
    }
}
