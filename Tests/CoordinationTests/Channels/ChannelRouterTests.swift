import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCoordination
@testable import TorcReplication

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

    func test_publish_longerThanAPeerDecodes_isDropped_andThePeerIsToldOnce() throws {
        let (here, _) = try linked()
        XCTAssertEqual(here.publish(bytes: UInt64(Limits.valueBytesMax + 1), on: news), 0)
        XCTAssertEqual(here.publish(bytes: UInt64(Limits.valueBytesMax + 1), on: news), 0)
        XCTAssertEqual(here.sent.filter { if case .mark = $0 { false } else { true } }, [.gap])
        XCTAssertEqual(here.router.dropped, 2)
    }

    /// `there` tracks, and has heard the gap with which `here` confirms that.
    private func tracking(_ hear: @escaping (Invalidation) -> Void) throws -> (here: End, there: End) {
        let (here, there) = try linked()
        there.router.changes.setTracking(true)
        there.pass(to: here)
        XCTAssertEqual(here.sent, [.publication(.changes, Invalidation.gapBytes)])
        here.pass(to: there)
        there.router.changes.onInvalidation = hear
        return (here, there)
    }

    private let write = KeyChange.Write(slot: Slot(key: [1]), version: Version(rawValue: 7))

    func test_changes_ofOneTurn_arriveAsOneListAndOnlyWhileWanted() throws {
        var heard: [Invalidation] = []
        let (here, there) = try tracking { heard.append($0) }
        var isWanted = true
        here.router.changes.onWanted = { isWanted = $0 }
        let keys: [[UInt8]] = [[], [1], [UInt8](repeating: 2, count: Limits.keyBytesMax)]
        for key in keys { key.withUnsafeBytes { here.router.changes.note($0, by: write) } }
        here.router.changes.noteFlush()
        here.router.changes.send()
        here.pass(to: there)
        XCTAssertEqual(heard, [.keys(keys.map { KeyChange(key: $0, by: write) }), .flush])
        there.router.changes.setTracking(false)
        there.pass(to: here)
        XCTAssertFalse(isWanted)
    }

    func test_changes_forANodeFarBehind_areLeftOutAndBecomeAGap() throws {
        var heard: [Invalidation] = []
        let (here, there) = try tracking { heard.append($0) }
        let key = [UInt8](repeating: 2, count: Limits.keyBytesMax)
        for _ in 0..<400 { key.withUnsafeBytes { here.router.changes.note($0, by: write) } }
        here.pass(to: there)
        XCTAssertLessThan(heard.count, 50)
        XCTAssertFalse(heard.contains(.gap))
        there.pass(to: here)
        here.pass(to: there)
        XCTAssertEqual(heard.last, .gap)
    }

    func test_changes_garbledListOrLostLink_isAGapUnlessTheLinkWasAGateways() throws {
        var heard: [Invalidation] = []
        let (here, there) = try tracking { heard.append($0) }
        there.router.onMessage(.publication(.changes, [0, 0, 0]), from: here.id)
        there.router.onLinkClosed(with: here.id)
        there.router.onLinkOpened(with: here.id, isGateway: true)
        there.router.onLinkClosed(with: here.id)
        XCTAssertEqual(heard, [.gap, .gap])
    }

    func test_monitor_isToldToPeers_andEndsWithTheLink() throws {
        let (here, there) = try linked()
        there.router.onInterest(in: .monitor, subscribers: 1)
        there.pass(to: here)
        XCTAssertTrue(here.router.isMonitored)
        here.router.onLinkClosed(with: there.id)
        XCTAssertFalse(here.router.isMonitored)
    }

    func test_link_closed_forgetsItsInterestsAndLetsAllGoOn() throws {
        let (here, there) = try linked()
        var released = 0
        here.publish(bytes: ChannelPeer.window, on: news)
        here.router.whenRoom { released += 1 }
        here.router.whenAcknowledged { released += 1 }
        XCTAssertEqual(released, 0)
        here.router.onLinkClosed(with: there.id)
        here.router.onLinkOpened(with: there.id)
        XCTAssertEqual([released, here.publish(on: news)], [2, 0])
    }

    func test_whenAcknowledged_earlierOrUnsentMarks_doNotCount() throws {
        let (here, there) = try linked()
        var heard: [Int] = []
        here.router.whenAcknowledged { heard.append(1) }
        here.pass(to: there)
        here.router.whenAcknowledged { heard.append(2) }
        there.sent.append(.heard(.max))
        there.pass(to: here)
        XCTAssertEqual(heard, [1])
    }

    func test_whenDelivered_waitsOnlyForNodesWithSubscribers() throws {
        let (here, there) = try linked()
        var answered = 0
        here.publish(on: Topic(.channel, [1]))
        here.router.whenDelivered { answered += 1 }
        XCTAssertEqual(answered, 1)
        here.publish(on: news)
        here.router.whenDelivered { answered += 1 }
        here.pass(to: there)
        XCTAssertEqual(answered, 1)
        there.pass(to: here)
        XCTAssertEqual(answered, 2)
    }

    func test_endOfALink_isAGap_onlyWhileThePeerPublishesAfterCommits() throws {
        for (changes, isGap) in [([], false), ([true], true), ([true, false], false)] {
            let (here, there) = try linked()
            var gaps = 0
            there.router.onGap = { gaps += 1 }
            for change in changes { here.router.publishesAfterCommits = change }
            here.pass(to: there)
            there.router.onLinkClosed(with: here.id)
            XCTAssertEqual(gaps, isGap ? 1 : 0, "\(changes)")
        }
    }

    func test_linkThatEndsInSilence_isAGap_unlessTheSameProcessReturns() throws {
        for (returning, isGap) in [(nil, true), (2, true), (1, false)] as [(UInt64?, Bool)] {
            let (here, there) = try linked()
            var gaps = 0
            there.router.onGap = { gaps += 1 }
            there.router.onLinkClosed(with: here.id, silentProcess: 1)
            there.router.process = { _ in returning ?? 1 }
            if returning != nil { there.router.onLinkOpened(with: here.id) }
            for _ in 0..<100 { there.router.onTick() }
            XCTAssertEqual(gaps, isGap ? 1 : 0, "\(String(describing: returning))")
        }
    }

    func test_gatewayThatFallsSilent_isAGap_onlyIfItHasPublished() throws {
        for hasPublished in [false, true] {
            let (here, there) = try linked()
            var gaps = 0
            there.router.onGap = { gaps += 1 }
            there.router.onLinkOpened(with: here.id, isGateway: true)
            if hasPublished { here.publish(on: news) }
            here.pass(to: there)
            there.router.onLinkClosed(with: here.id, silentProcess: 1)
            for _ in 0..<100 { there.router.onTick() }
            XCTAssertEqual(gaps, hasPublished ? 1 : 0)
        }
    }

    func test_unknownCommit_isAGapEverywhere_onceScriptsHavePublished() throws {
        let (here, there) = try linked()
        var gaps: [NodeID] = []
        for end in [here, there] { end.router.onGap = { [id = end.id] in gaps.append(id) } }
        for hasPublished in [false, true] {
            here.router.publishesAfterCommits = hasPublished
            here.router.onUnknownCommit()
            here.pass(to: there)
            XCTAssertEqual(gaps, hasPublished ? [here.id, there.id] : [])
        }
    }

    func test_overdueMessage_isAGap_onlyWhereAnotherMayHaveOvertakenIt() throws {
        for isOvertaken in [false, true] {
            let (here, there) = try linked()
            var (isAnswered, gaps) = (false, 0)
            there.router.onGap = { gaps += 1 }
            here.publish(on: news)
            here.router.whenDelivered { isAnswered = true }
            for _ in 0..<ChannelPeer.timeoutTicks { here.router.onTick() }
            XCTAssertTrue(isAnswered)
            if isOvertaken { there.publish(on: news) }
            here.pass(to: there)
            XCTAssertEqual(gaps, isOvertaken ? 1 : 0)
        }
    }

    func test_link_thatClosesWithAMessageUnacknowledged_reportsAGapWhenItOpens() throws {
        let (here, there) = try linked()
        here.publish(on: news)
        here.sent = []
        here.router.onLinkClosed(with: there.id)
        here.router.onLinkOpened(with: there.id)
        XCTAssertEqual(here.sent.first, .gap)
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
        here.publish(bytes: ChannelPeer.unacknowledgedMax, on: news)
        for _ in 0..<ChannelPeer.timeoutTicks {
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
