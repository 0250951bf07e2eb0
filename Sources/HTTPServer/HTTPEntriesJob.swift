import TorcBase
import TorcModel
import TorcProtocol

/// `POST /cluster/entries`: writes what a backup has, at whatever node, whether or not that sends clients to others.
///
/// Entries that follow each other and are of one slot are one write: all of them are there or none.
final class HTTPEntriesJob: HTTPJob {
    private static let openMax = 256

    private let exchange: HTTPExchange
    private var batches: [(slot: Slot, items: [KeyedWrite])] = []
    private var next = 0
    private var open = 0
    private var failure: HTTPFault?
    private var mayHaveWritten: Bool = false
    /// Questions are being asked: one may be answered at once.
    private var isAsking = false
    private weak var conversation: HTTPConversation?

    /// - Parameter slot: nil: the entries are keys of database 0, and `layout` says where they go.
    init(_ entries: EntryRun, in slot: Slot?, _ layout: DatabaseLayout, _ exchange: HTTPExchange) {
        self.exchange = exchange
        entries.forEach { entry in
            let key: [UInt8] = Array(entry.key)
            add(entry, named: slot == nil ? layout.zero.name(of: key) : key, in: slot ?? layout.zero.slot(of: key))
        }
    }

    private func add(_ entry: EntryView, named name: [UInt8], in slot: Slot) {
        let write = Write(.set(entry.content), for: entry.expiry.map { .until($0) } ?? .forever)
        let item = KeyedWrite(key: name, write: write)
        if let last = batches.last, last.slot == slot, last.items.count < Limits.batchWritesMax {
            batches[batches.count - 1].items.append(item)
        } else {
            batches.append((slot, [item]))
        }
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        goOn()
    }

    private func goOn() {
        guard !isAsking else { return }
        isAsking = true
        while failure == nil, open < Self.openMax, next < batches.count {
            let (slot, items) = batches[next]
            // It is not needed here any more.
            batches[next].items = []
            open += 1
            next += 1
            conversation?.ask(.batch(items), key: items[0].key, slot, tag: slot.index)
        }
        isAsking = false
        guard open == 0 else { return }
        let fault = mayHaveWritten ? failure?.afterPartialWrite : failure
        conversation?.finish(fault.map { HTTPResponse($0) } ?? HTTPResponse(.noContent), exchange)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        open -= 1
        if case .batch = outcome {} else { failure = failure ?? HTTPFault(outcome) }
        mayHaveWritten = mayHaveWritten || outcome.mayHaveWritten
        goOn()
    }
}
