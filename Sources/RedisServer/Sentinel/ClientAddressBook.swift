import TorcBase
import TorcConnections
import TorcModel
import TorcRequests
import TorcWire

/// Where clients reach the other nodes. Ring records have only the address for nodes, so each node is asked once for each of its
/// incarnations.
package final class ClientAddressBook {
    package static let question: CommandQuestion = CommandQuestion(
        RESPCommand([Array("sentinel".utf8), Array("addresses".utf8)]))
    private static let retryTime: Duration = .milliseconds(250)

    private var known: [NodeID: (incarnation: UInt64, addresses: ClientAddresses)] = [:]
    private var nextQuestionAt: Instant = .zero

    /// Nil until the node has answered.
    func addresses(of record: RingRecord) -> ClientAddresses? { known[record.node]?.addresses }

    /// False if the node may have restarted since it answered.
    func isCurrent(_ record: RingRecord) -> Bool { known[record.node]?.incarnation == record.incarnation }

    func onTick(_ ring: any RingView, now: Instant) {
        guard now >= nextQuestionAt else { return }
        let records: [RingRecord] = ring.commandPeers.compactMap(ring.record)
        guard records.contains(where: { !isCurrent($0) }) else { return }
        nextQuestionAt = now + Self.retryTime
        ring.askPeers(Self.question) { [self] answers in
            for record in records {
                guard let rows = answers[record.node] else { continue }
                known[record.node] = (record.incarnation, ClientAddresses(rows) ?? ClientAddresses(data: record.address))
            }
        }
    }
}
