import TorcBase
import TorcModel
import TorcTestSupport
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination

final class RelayedLinkTests: XCTestCase {
    private let nodes = (1...3).map { TestNodes.settings($0).member.node }
    private let large = PeerMessage.channels(.publication(Topic(.channel, [1]), Array(repeating: 7, count: 200_000)))

    private func link(from: Int, to: Int) -> RelayedStream {
        RelayedStream(from: nodes[from], to: nodes[to], as: .link, generation: 9, routes: [nodes[2]], now: .zero)
    }

    private func segments(of messages: PeerMessage...) -> [RelayMessage.Segment] {
        let sender = link(from: 0, to: 1)
        var sent: [RelayMessage.Segment] = []
        for message in messages {
            sender.enqueue(message)
            sender.flush(now: .zero) { envelope, _ in if case .data(let segment) = envelope.body { sent.append(segment) } }
        }
        return sent
    }

    func test_largeMessage_travelsInSegments_andArrivesWhole() {
        let receiver = link(from: 1, to: 0)
        let arrivals = segments(of: large, .keepAlive).map { receiver.onSegment($0, of: 9, through: nodes[2], now: .zero) }
        XCTAssertTrue(arrivals == [.messages([]), .messages([]), .messages([]), .messages([large]), .messages([.keepAlive])])
    }

    func test_lostMessage_isAGap() {
        let (sent, receiver) = (segments(of: .keepAlive, .stopping, .farewell), link(from: 1, to: 0))
        XCTAssertEqual(receiver.onSegment(sent[0], of: 9, through: nodes[2], now: .zero), .messages([.keepAlive]))
        XCTAssertEqual(sent[1...].map(receiver.isBehindGap), [false, true])
    }

    func test_everyKindOfRelayMessage_survivesTheWire() throws {
        let record = RingRecord.sample("node1", disk: 1, port: 7001)
        let hello = Hello(
            ring: TestNodes.ring, replicas: 3, record: record, dialled: nodes[1], start: NodeStart(life: 1, takesPart: true))
        let segment = RelayMessage.Segment(acknowledged: 2, offset: 3, bytes: [4])
        let bodies: [RelayMessage.Body] = [
            .offer(hello), .accept(TestNodes.ring, record), .data(segment), .tunnel(segment), .close,
        ]
        let messages = bodies.map { PeerMessage.relay(RelayMessage(from: nodes[0], to: nodes[1], link: 9, $0)) }
        var writer = ByteWriter()
        for message in messages { writer.write(message) }
        var reader = ByteReader(writer.bytes)
        for message in messages { XCTAssertEqual(try reader.read() as PeerMessage, message) }
        XCTAssertTrue(reader.isAtEnd)
    }
}
