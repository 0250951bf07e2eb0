import TorcProtocol
import TorcRedis

/// MOVE and COPY to another database, which is in another slot.
///
///     read ──▶ put ──▶ delete the source ── it has changed ──▶ take the copy back ──▶ read
///
/// Invariant: no value is lost. The source is deleted only when it is at the target, and either only in the version that this job saw. In
/// between the key is in both.
final class TransferJob: RedisJob {
    private enum Phase {
        case reading
        case putting(source: Version)
        case deleting(copy: Version)
        case takingBack
    }

    private let transfer: Transfer
    private var phase = Phase.reading
    private var triesLeft = 10
    private weak var conversation: RedisConversation?

    init(_ transfer: Transfer) { self.transfer = transfer }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        ask(.get, of: transfer.source, .reading)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        switch (phase, outcome) {
        case (.reading, .notFound), (.putting, .conflict): conversation?.finish { $0.integer(0) }
        case (.reading, .found(let entry)):
            let write = Write(.set(entry.content), if: transfer.condition, for: entry.expiry.map { .until($0) } ?? .forever)
            ask(.write(write), of: transfer.target, .putting(source: entry.version))
        case (.putting(let source), .written(let copy, _, _)) where transfer.deletesSource:
            ask(.write(Write(.delete, if: .version(source), for: .forever)), of: transfer.source, .deleting(copy: copy))
        case (.putting, .written), (.deleting, .written): conversation?.finish { $0.integer(1) }
        case (.deleting(let copy), .conflict):
            ask(.write(Write(.delete, if: .version(copy), for: .forever)), of: transfer.target, .takingBack)
        case (.takingBack, .written), (.takingBack, .conflict):
            triesLeft -= 1
            if triesLeft > 0 { return ask(.get, of: transfer.source, .reading) }
            conversation?.finish { $0.error("TRYAGAIN the key changed each time that it was to be moved; it stays") }
        case (.reading, _), (.putting, _): conversation?.finish { $0.refuse(RedisFault(outcome)) }
        case (.deleting, _), (.takingBack, _):
            let reason = "the key may be in both databases: \(outcome.unavailability ?? "a slot is busy")"
            conversation?.finish { $0.error("UNAVAILABLE \(reason)") }
        }
    }

    private func ask(_ operation: Operation, of place: Transfer.Place, _ next: Phase) {
        phase = next
        conversation?.askLeader(operation, key: place.name, slot: place.slot)
    }
}
