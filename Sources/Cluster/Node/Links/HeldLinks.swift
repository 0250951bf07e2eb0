import TorcModel
import TorcWire

/// Links that are open and not taken up yet: until the other side has said that it knows of no later state of the disk here, this
/// node says nothing on them that counts. What comes is kept in its order.
struct HeldLinks {
    /// Enough for all that nodes say of each slot once a connection. What comes beyond this is lost.
    private static let messagesMax = 8 * Slot.count

    private(set) var records: [RingRecord] = []
    private var messages: [(node: NodeID, message: PeerMessage)] = []

    func holds(_ node: NodeID) -> Bool { !records.isEmpty && records.contains { $0.node == node } }

    mutating func hold(_ record: RingRecord) {
        _ = release(record.node)
        records.append(record)
    }

    mutating func hold(_ message: PeerMessage, from node: NodeID) {
        if messages.count < Self.messagesMax { messages.append((node, message)) }
    }

    /// - Returns: what was said on it; nil: it is not held.
    mutating func release(_ node: NodeID) -> (record: RingRecord, messages: [PeerMessage])? {
        guard let index = records.firstIndex(where: { $0.node == node }) else { return nil }
        let record = records.remove(at: index)
        let said = messages.filter { $0.node == node }.map(\.message)
        messages.removeAll { $0.node == node }
        return (record, said)
    }
}
