import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests
import TorcWire

extension HTTPConversation {
    /// `GET /cluster/explain`: where a key belongs, which version each member has, and what the members are waiting for.
    func explain(_ key: [UInt8], in database: Database) {
        var (outcome, copies): (Outcome?, [NodeID: KeyCopy]?)
        let finishIfComplete: () -> Void = { [weak self] in
            guard let self, let outcome, let copies, let ring = clients.ring else { return }
            finish(HTTPResponse(.ok, .json, explanation(of: key, in: database, ring, outcome, copies)))
        }
        clients.ring?.requestCopies(of: key, in: database) {
            copies = $0
            finishIfComplete()
        }
        ask(.get, key: database.name(of: key), database.slot(of: key)) {
            outcome = $0
            finishIfComplete()
        }
    }

    private func explanation(
        of key: [UInt8], in database: Database, _ ring: any RingView, _ outcome: Outcome, _ copies: [NodeID: KeyCopy]
    ) -> [UInt8] {
        let slot: Slot = database.slot(of: key)
        let configuration: Configuration? = ring.configuration(of: slot)
        var text = JSONObject()
        text.add("key", key)
        if database.number != 0 { text.add("database", Int(database.number)) }
        text.add("slot", slot.index)
        text.add("epoch", configuration.map { Int($0.epoch) })
        text.add("leader", configuration?.primary.node.text)
        text.addObjects("members", configuration?.members ?? []) { member, object in
            object.add("id", member.node.text)
            object.add("addr", ring.record(of: member.node)?.address.description)
            object.add("alive", ring.isAlive(member.node))
            let copy = copies[member.node]
            object.add("version", copy?.version?.description)
            object.add("what", copy?.waiting?.what)
            object.add("waiting_for", copy?.waiting?.waitingFor)
            if copy == nil { object.add("error", ring.silenceReason(of: member.node)) }
        }
        add(outcome, to: &text)
        let waiting = ring.waiting(in: slot)
        text.add("what", waiting?.what)
        text.add("waiting_for", waiting?.waitingFor)
        return text.line
    }

    private func add(_ outcome: Outcome, to text: inout JSONObject) {
        guard case .found(let entry) = outcome else {
            text.add("version", String?.none)
            if case .notFound = outcome { return }
            return text.add("error", HTTPFault(outcome).message)
        }
        text.add("version", entry.version.description)
        text.add("type", entry.typeName)
        text.add("bytes", Int(clamping: UInt64(entry.value.count) &+ (entry.content.head?.pageBytes ?? 0)))
        text.add("written", entry.timestamp.rfc3339)
        text.add("expires", entry.expiry?.rfc3339)
    }
}
