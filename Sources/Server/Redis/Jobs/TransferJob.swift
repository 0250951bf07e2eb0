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
        /// Of a collection: the names of its pages, then these and the head again.
        case listing(Entry, prefix: [UInt8], found: [[UInt8]])
        case fetching(Entry, pages: [[UInt8]])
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
        case (.reading, .notFound), (.putting, .aborted(0, .conflict)): conversation?.finish { $0.integer(0) }
        case (.reading, .found(let entry)):
            guard let prefix = entry.content.head?.id?.name(in: .pages, of: transfer.source.slot) else {
                return put(entry, pages: [])
            }
            list(after: prefix, .listing(entry, prefix: prefix, found: []))
        case (.listing(let head, let prefix, let found), .answer(.keys(let names, let next, _))):
            let pages = found + names.filter { $0.starts(with: prefix) }
            guard pages.count < Limits.batchWritesMax else { return refuseSize() }
            if let next, next.starts(with: prefix) { return list(after: next, .listing(head, prefix: prefix, found: pages)) }
            ask(.query(.entries(pages + [transfer.source.name])), of: transfer.source, .fetching(head, pages: pages))
        case (.fetching(let head, let names), .answer(.entries(let entries))):
            guard entries.last == head else { return tryAgain() }
            put(head, pages: zip(names, entries).compactMap { name, page in page.map { (name, $0) } })
        case (.fetching, .refused), (.putting, .aborted): refuseSize()
        case (.putting(let source), .batch(let copy, _, _)) where transfer.deletesSource:
            ask(.write(Write(.delete, if: .version(source), for: .forever)), of: transfer.source, .deleting(copy: copy))
        case (.putting, .batch), (.deleting, .written): conversation?.finish { $0.integer(1) }
        case (.deleting(let copy), .conflict):
            ask(.write(Write(.delete, if: .version(copy), for: .forever)), of: transfer.target, .takingBack)
        case (.takingBack, .written), (.takingBack, .conflict):
            tryAgain()
        case (.reading, _), (.listing, _), (.fetching, _), (.putting, _): conversation?.finish { $0.refuse(RedisFault(outcome)) }
        case (.deleting, _), (.takingBack, _):
            let reason = "the key may be in both databases: \(outcome.unavailability ?? "a slot is busy")"
            conversation?.finish { $0.error("UNAVAILABLE \(reason)") }
        }
    }

    private func list(after name: [UInt8], _ next: Phase) {
        ask(.query(.names(.pages, after: name, countMax: 256, withExpired: false)), of: transfer.source, next)
    }

    private func put(_ entry: Entry, pages: [(name: [UInt8], entry: Entry)]) {
        // No write has epoch 0, so none gives such an id.
        let id = CollectionID(version: Version(rawValue: .random(in: 0..<1 << 40)), number: .random(in: 0 ... .max))
        let head = Write(
            .set(entry.content.renumbered(id)), if: transfer.condition, for: entry.expiry.map { .until($0) } ?? .forever)
        let writes = pages.map {
            KeyedWrite(
                key: id.name(ofPage: $0.name, in: transfer.target.slot), write: Write(.set($0.entry.content), for: .forever))
        }
        ask(
            .batch([KeyedWrite(key: transfer.target.name, write: head)] + writes), of: transfer.target,
            .putting(source: entry.version))
    }

    private func tryAgain() {
        triesLeft -= 1
        if triesLeft > 0 { return ask(.get, of: transfer.source, .reading) }
        conversation?.finish { $0.error("TRYAGAIN the key changed each time that it was to be moved; it stays") }
    }

    private func refuseSize() {
        conversation?.finish {
            $0.error("ERR this collection is too large to go to another database in one step: copy its elements")
        }
    }

    private func ask(_ operation: Operation, of place: Transfer.Place, _ next: Phase) {
        phase = next
        conversation?.askLeader(operation, key: place.name, slot: place.slot)
    }
}
