import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination

final class TunnelTests: XCTestCase {
    private static let (left, right) = (NodeID("left")!, NodeID("right")!)
    private static let routes = ["n1", "n2", "n3"].map { NodeID($0)! }

    private func pair(generations: (UInt64, UInt64) = (1, 1)) -> [RelayedStream] {
        [
            RelayedStream(
                from: Self.left, to: Self.right, as: .tunnel, generation: generations.0, routes: Self.routes, now: .zero),
            RelayedStream(
                from: Self.right, to: Self.left, as: .tunnel, generation: generations.1, routes: Self.routes, now: .zero),
        ]
    }

    private func flush(_ tunnel: RelayedStream, now: Instant = .zero) -> [(segment: RelayMessage, route: NodeID)] {
        var sent: [(RelayMessage, NodeID)] = []
        tunnel.flush(now: now) { sent.append(($0, $1)) }
        return sent
    }

    private func message(_ number: Int, size: Int = 0) -> PeerMessage {
        .channels(.publication(Topic(.channel, Array("\(number)".utf8)), Array(repeating: 7, count: size)))
    }

    func test_segmentsThatAreLostRepeatedAndReordered_deliverEveryMessageOnceInOrder() {
        for seed in UInt64(1)...8 {
            var random = Random(seed: seed)
            let ends = pair(generations: (1 + seed % 3, 2))
            var (sent, delivered): ([[PeerMessage]], [[PeerMessage]]) = ([[], []], [[], []])
            var underWay: [(to: Int, segment: RelayMessage, route: NodeID)] = []
            var now = Instant.zero
            for step in 0..<5_000 where step < 100 || sent.map(\.count) != delivered.map(\.count) {
                now = now + .milliseconds(20)
                let side = step % 2
                if step < 100 {
                    sent[side].append(message(step, size: [0, 10, 10, 900, 900, 70_000].randomElement(using: &random)!))
                    ends[side].enqueue(sent[side].last!)
                }
                _ = ends[side].replaceSilentRoute(now: now) { _ in false }
                underWay += flush(ends[side], now: now).map { (1 - side, $0, $1) }
                for _ in 0..<min(underWay.count, 4) {
                    let index = Int.random(in: 0..<min(underWay.count, 2), using: &random)
                    let fate = Int.random(in: 0..<10, using: &random)
                    let (to, segment, route) = fate == 0 ? underWay[index] : underWay.remove(at: index)
                    guard fate != 1 else { continue }
                    guard case .messages(let messages) = ends[to].receive(segment, through: route, now: now) else {
                        return XCTFail("seed \(seed): the tunnel ended")
                    }
                    delivered[1 - to] += messages
                }
            }
            XCTAssertTrue(sent == delivered, "seed \(seed)")
        }
    }

    func test_removedRoute_hasWhatIsUnacknowledgedSentThroughTheNext() {
        let tunnel = pair()[0]
        tunnel.enqueue(message(1))
        let first = flush(tunnel)
        tunnel.removeRoute(Self.routes[0], now: .zero)
        let second = flush(tunnel)
        XCTAssertEqual((first + second).map(\.route), Array(Self.routes[0...1]))
        XCTAssertEqual(first.map(\.segment), second.map(\.segment))
    }

    func test_silentPeer_isSentOneSegmentAtATime_throughNodesThatAreNotQuiet() {
        let tunnel = pair()[0]
        tunnel.enqueue(message(1, size: 3 << 20))
        XCTAssertEqual(flush(tunnel).count, 16)
        XCTAssertTrue(tunnel.replaceSilentRoute(now: .zero + RelayedStream.patience) { $0 == Self.routes[1] })
        XCTAssertEqual(flush(tunnel).map(\.route), [Self.routes[2]])
        XCTAssertEqual(tunnel.silence(now: .zero + .seconds(1)), .seconds(1))
    }

    func test_higherGeneration_restartsAnEndThatHasHeardSomething() {
        let (old, new) = (pair(), pair(generations: (2, 2))[0])
        for (sender, expected) in [(old[0], RelayedStream.Arrival.messages([.keepAlive])), (new, .restarted)] {
            sender.enqueue(.keepAlive)
            XCTAssertEqual(old[1].receive(flush(sender)[0].segment, through: Self.routes[0], now: .zero), expected)
        }
    }

    func test_nonsense_breaksTheTunnel() {
        for (acknowledged, bytes) in [(UInt64(9), [UInt8]()), (0, [255, 255, 255, 255]), (0, [1, 0, 0, 0, 0])] {
            let segment = RelayMessage(
                from: Self.right, to: Self.left, link: 1, .tunnel(.init(acknowledged: acknowledged, offset: 0, bytes: bytes)))
            XCTAssertEqual(pair()[0].receive(segment, through: Self.routes[0], now: .zero), .broken)
        }
    }
}

extension RelayedStream {
    fileprivate func receive(_ message: RelayMessage, through node: NodeID, now: Instant) -> Arrival {
        guard case .tunnel(let segment) = message.body else { return .broken }
        return onSegment(segment, of: message.link, through: node, now: now)
    }
}
