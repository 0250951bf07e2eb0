import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster

final class ChannelRouterTests: XCTestCase {
    /// One end of a link on which nothing moves by itself.
    private final class End: Outbox {
        let id: NodeID
        lazy var router = ChannelRouter(outbox: self)
        var sent: [ChannelMessage] = []

        init(_ name: String) throws { id = try XCTUnwrap(NodeID(name)) }

        func send(_ message: PeerMessage, to node: NodeID) {
            if case .channels(let word) = message { sent.append(word) }
        }

        func unsentBytes(to node: NodeID) -> Int { 0 }

        func pass(to other: End) {
            for message in exchange(&sent, with: []) { other.router.onMessage(message, from: id) }
        }

        @discardableResult
        func publish(bytes: UInt64 = 1, on channel: Topic) -> Int {
            [UInt8](repeating: 0, count: Int(bytes)).withUnsafeBytes { router.publish($0, on: channel) }
        }
    }

    private let news = Topic(.channel, Array("news".utf8))

    /// Two clients there listen to `news`, since before the link.
    private func linked() throws -> (here: End, there: End) {
        let (here, there) = (try End("here"), try End("there"))
        there.router.onInterest(in: news, subscribers: 2)
        here.router.onLinkOpened(with: there.id)
        there.router.onLinkOpened(with: here.id)
        there.pass(to: here)
        return (here, there)
    }

    func test_publish_wantedByChannelAndPattern_isSentOnceAndCountsAll() throws {
        let (here, there) = try linked()
        there.router.onInterest(in: Topic(.pattern, Array("n*".utf8)), subscribers: 3)
        there.pass(to: here)
        XCTAssertEqual([news, Topic(.shard, news.name), Topic(.channel, [1])].map { here.publish(on: $0) }, [5, 0, 0])
        XCTAssertEqual(here.sent, [.publication(news, [0])])
    }

    func test_publish_longerThanAPeerDecodes_isDropped() throws {
        let (here, _) = try linked()
        XCTAssertEqual(here.publish(bytes: UInt64(Limits.valueBytesMax + 1), on: news), 0)
        XCTAssertTrue(here.sent.isEmpty)
        XCTAssertEqual(here.router.dropped, 1)
    }

    func test_monitor_isToldOnlyToNodesThatKnowIt_andEndsWithTheLink() throws {
        let (here, there) = try linked()
        there.router.onInterest(in: .monitor, subscribers: 1)
        there.pass(to: here)
        XCTAssertTrue(here.router.isMonitored)
        here.router.onLinkClosed(with: there.id)
        XCTAssertFalse(here.router.isMonitored)
        there.router.onLinkOpened(with: here.id, features: .own.subtracting(.ringCommands))
        XCTAssertEqual(there.sent, [.interest(news, subscribers: 2)])
    }

    func test_link_closed_forgetsItsInterestsAndLetsAllGoOn() throws {
        let (here, there) = try linked()
        var released = 0
        here.publish(bytes: ChannelPeer.window, on: news)
        here.router.whenRoom { released += 1 }
        here.router.whenHeard { released += 1 }
        XCTAssertEqual(released, 0)
        here.router.onLinkClosed(with: there.id)
        here.router.onLinkOpened(with: there.id)
        XCTAssertEqual([released, here.publish(on: news)], [2, 0])
    }

    func test_whenHeard_answersToEarlierOrUnsaidMarks_doNotCount() throws {
        let (here, there) = try linked()
        var heard: [Int] = []
        here.router.whenHeard { heard.append(1) }
        here.pass(to: there)
        here.router.whenHeard { heard.append(2) }
        there.sent.append(.heard(.max))
        there.pass(to: here)
        XCTAssertEqual(heard, [1])
    }

    func test_whenRoom_eachFillsTheWindow_oneGoesOnForEachAnswer() throws {
        let (here, there) = try linked()
        var published = 0
        for _ in 1...3 { here.router.whenRoom { published += here.publish(bytes: ChannelPeer.window, on: self.news) / 2 } }
        for round in 1...3 {
            XCTAssertEqual(published, round)
            here.pass(to: there)
            there.pass(to: here)
        }
    }

    func test_peer_silent_isNotWaitedForAndSentABoundedAmountUntilItAnswers() throws {
        let (here, there) = try linked()
        here.publish(bytes: ChannelPeer.unheardMax, on: news)
        for _ in 0..<ChannelPeer.patience {
            XCTAssertFalse(here.router.hasRoom)
            here.router.onTick()
        }
        XCTAssertTrue(here.router.hasRoom)
        XCTAssertEqual([here.publish(on: news), Int(here.router.dropped)], [0, 1])
        here.pass(to: there)
        there.pass(to: here)
        XCTAssertEqual(here.publish(bytes: ChannelPeer.window, on: news), 2)
        XCTAssertFalse(here.router.hasRoom)
    }
}
