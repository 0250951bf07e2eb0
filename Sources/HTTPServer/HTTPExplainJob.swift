import TorcConnections
import TorcModel
import TorcProtocol
import TorcWire

/// `GET /cluster/explain`: where a key belongs, what each member has of it, and what anybody waits for there.
final class HTTPExplainJob: HTTPJob {
    private let key: [UInt8]
    private let database: Database
    private let slot: Slot
    private let exchange: HTTPExchange
    private weak var conversation: HTTPConversation?
    /// What a reader gets, and what the members say: the answer takes both.
    private var outcome: Outcome?
    private var copies: [NodeID: KeyCopy]?

    init(_ key: [UInt8], in database: Database, _ exchange: HTTPExchange) {
        self.key = key
        self.database = database
        slot = database.slot(of: key)
        self.exchange = exchange
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        conversation.clients.ring?.requestCopies(of: key, in: database) { [weak self] copies in
            self?.copies = copies
            self?.finish()
        }
        conversation.ask(.get, key: database.name(of: key), slot, tag: 0)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        self.outcome = outcome
        finish()
    }

    private func finish() {
        guard let outcome, let copies, let conversation else { return }
        guard let ring = conversation.clients.ring else { return }
        conversation.finish(HTTPResponse(.ok, .json, text(ring, outcome, copies)), exchange)
    }

    private func text(_ ring: any RingView, _ outcome: Outcome, _ copies: [NodeID: KeyCopy]) -> [UInt8] {
        let configuration = ring.configuration(of: slot)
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
