import TorcBase
import TorcEngine
import TorcModel
import TorcRequests
import TorcWire

/// A GET, or a query for entries, that has met a `PagedString`. It is read again through a write set, which joins the pages. So no
/// such head ever reaches a coordinator.
struct JoinedRead: Sendable {
    /// Joining more than this takes a long command. The second bound holds once the turn has become long.
    private static let bytesAtOnceMax: Int = 4 << 20
    private static let bytesInLongTurnMax: Int = 256 << 10

    private let operation: Operation
    private let keys: [[UInt8]]
    private let slot: Slot
    let isLong: Bool

    /// - Parameter outcome: what the table and the log have for the request.
    /// - Returns: nil if that has no paged string.
    init?(_ request: ForwardedRequest, outcome: Outcome, isTurnLong: @autoclosure () -> Bool) {
        guard case let bytes = outcome.pagedStringBytes, bytes > 0 else { return nil }
        switch request.operation {
        case .query(.entries(let names)), .query(.entriesSince(let names, _)): keys = names
        default: keys = [request.key]
        }
        (operation, slot) = (request.operation, request.slot)
        isLong = bytes > (isTurnLong() ? Self.bytesInLongTurnMax : Self.bytesAtOnceMax)
    }

    /// Stands for the read among long commands.
    var procedure: Procedure {
        Procedure([], in: keys.first.flatMap { Database(of: $0, in: slot) } ?? .zero, .two, isWrite: false)
    }

    func outcome(in view: some SlotView) -> Outcome {
        let draft: Draft = view.draft
        let found: [DraftEntry] = keys.map { draft.entry($0, in: slot) }
        guard found.reduce(0, { $0 + 64 + $1.stringCount }) <= Limits.replyBytesMax else { return .refused(.batchTooLarge) }
        let entries: [Entry?]
        do { entries = try found.map { entry throws(OperationFault) in try draft.joinedCopy(of: entry) } } catch {
            if error == .damaged { view.verifyReadEntries() }
            return .refused(error)
        }
        return switch operation {
        case .query(.entries): .answer(.entries(entries))
        case .query(.entriesSince): .answer(.entriesAt(entries, draft.latestVersion))
        default: entries[0].map { .found($0) } ?? .notFound
        }
    }
}

extension Outcome {
    /// The length of the paged strings of which it has only the heads.
    var pagedStringBytes: Int {
        switch self {
        case .found(let entry): entry.pagedStringBytes
        case .answer(.entries(let entries)), .answer(.entriesAt(let entries, _)):
            entries.reduce(0) { $0 + ($1?.pagedStringBytes ?? 0) }
        default: 0
        }
    }
}

extension Entry {
    fileprivate var pagedStringBytes: Int {
        guard let head = content.head, head.kind == .string else { return 0 }
        return max(1, Int(min(head.pageBytes, 1 << 40)))
    }
}
