import TorcBase
import TorcModel
import TorcWire

/// What other nodes without a ring have recently said about themselves in their handshakes. Each has this node on its list.
struct Candidates {
    struct Candidate {
        let record: RingRecord
        let replicas: Int
        let layout: DatabaseLayout
        let heardAt: Instant
    }

    private var known: [Member: Candidate] = [:]

    /// - Returns: true if the sender was unknown.
    mutating func onHello(_ hello: Hello, now: Instant) -> Bool {
        known = known.filter { now.since($0.value.heardAt) < Founding.answerTime }
        let candidate = Candidate(
            record: hello.record, replicas: Int(hello.replicas), layout: hello.layout, heardAt: now)
        return known.updateValue(candidate, forKey: hello.record.member) == nil
    }

    subscript(member: Member, now: Instant) -> Candidate? {
        known[member].flatMap { now.since($0.heardAt) < Founding.answerTime ? $0 : nil }
    }
}
