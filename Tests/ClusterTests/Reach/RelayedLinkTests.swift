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
        RelayedStream(from: nodes[from], to: nodes[to], in: .pieces, generation: 9, routes: [nodes[2]], now: .zero)
    }

    private func deliver(_ pieces: [RelayMessage], to link: RelayedStream) -> [RelayedStream.Arrival] {
        pieces.map { piece in
            guard case .data(let sequence, let isLast, let bytes) = piece.body else { return .broken }
            return link.onPiece(bytes, sequence: sequence, isLast: isLast, now: .zero)
        }
    }

    func test_largeMessage_travelsInPieces_andArrivesWhole() {
        let sender = link(from: 0, to: 1)
        let arrivals = deliver(sender.pieces(of: large) + sender.pieces(of: .keepAlive), to: link(from: 1, to: 0))
        XCTAssertTrue(arrivals == [.messages([]), .messages([]), .messages([]), .messages([large]), .messages([.keepAlive])])
    }

    func test_lostMessage_breaksTheLink() {
        let sender = link(from: 0, to: 1)
        let pieces = [PeerMessage.keepAlive, .stopping, .farewell].flatMap(sender.pieces)
        XCTAssertEqual(deliver([pieces[0], pieces[2]], to: link(from: 1, to: 0)), [.messages([.keepAlive]), .broken])
    }

    func test_bytesThatAreNoMessage_breakTheLink() {
        XCTAssertEqual(link(from: 1, to: 0).onPiece([255], sequence: 0, isLast: true, now: .zero), .broken)
    }

    func test_everyKindOfRelayMessage_survivesTheWire() throws {
        let record = RingRecord.sample("node1", disk: 1, port: 7001)
        let hello = Hello(ring: TestNodes.ring, replicas: 3, record: record, dialled: nodes[1])
        let bodies: [RelayMessage.Body] = [
            .offer(hello), .accept(TestNodes.ring, record), .data(sequence: 3, isLast: true, [1]), .close,
        ]
        let messages = bodies.map { PeerMessage.relay(RelayMessage(from: nodes[0], to: nodes[1], link: 9, $0)) }
        var writer = ByteWriter()
        for message in messages { writer.write(message) }
        var reader = ByteReader(writer.bytes)
        for message in messages { XCTAssertEqual(try reader.read() as PeerMessage, message) }
        XCTAssertTrue(reader.isAtEnd)
    }
}
