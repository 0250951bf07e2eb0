import TorcBase
import TorcModel
import TorcUV
import TorcWire

@testable import TorcConnections
@testable import TorcServer

/// Takes every peer, and writes down what becomes of it.
final class TestLinksOwner: LinksOwner {
    var now = Instant.zero
    let log = Logger(level: .error, format: .text)
    let ownID = TestLinksOwner.id("here")
    private(set) var closed: [NodeID] = []
    private(set) var received: [PeerMessage] = []
    var messages: Int { received.count }
    private(set) var partialFrames: [Int] = []
    private(set) var sending = 0

    func admitsPlainLink(with record: RingRecord) -> Bool { true }
    func secretDemanded(at address: SocketAddress) -> Bool { false }
    func secretMissing(of node: NodeID, at address: SocketAddress) {}

    static func id(_ text: String) -> NodeID {
        guard let id = NodeID(text) else { preconditionFailure(text) }
        return id
    }

    static func record(_ text: String) -> RingRecord {
        guard let address = NodeAddress("127.0.0.1:1") else { preconditionFailure() }
        return RingRecord(
            member: Member(node: id(text), disk: DiskID(rawValue: 1)), address: address, zone: "", weight: 1,
            incarnation: 1, status: .active)
    }

    func hello(to node: NodeID?) -> Hello {
        Hello(ring: nil, replicas: 3, record: Self.record("here"), dialled: node, start: NodeStart(life: 1, takesPart: true))
    }
    func judge(_ hello: Hello) -> Welcome {
        .accepted(ring: RingID(rawValue: 1), replicas: 3, record: Self.record("here"))
    }
    func objection(to ring: RingID, of record: RingRecord) -> String? { nil }
    func linkOpened(with record: RingRecord, isGateway: Bool) {}
    func linkClosed(with node: NodeID) { closed.append(node) }
    func connectionRefused(by node: NodeID) {}
    func received(_ message: PeerMessage, from node: NodeID) { received.append(message) }
    func receivedLate(_ message: PeerMessage, from node: NodeID) { received.append(message) }
    func receivedPart(ofFrame bytes: Int, from node: NodeID) { partialFrames.append(bytes) }
    func isSending(bytes: Int) { sending = max(sending, bytes) }
    func refused(by whom: String, because reason: String, isFinal: Bool, introducedAs incarnation: UInt64) {}
    func seedAnswered(_ respondents: [Respondent], at address: NodeAddress, askedAt: Instant) {}
}
