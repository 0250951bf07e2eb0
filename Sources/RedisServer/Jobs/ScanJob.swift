import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// One call of SCAN. It finds the cursor's position, and walks on from there.
final class ScanJob: RedisJob {
    /// The most slots that one call passes without filling its page.
    private static let emptySlotsMax = 2_048

    private let request: ScanRequest
    private var keys: [[UInt8]] = []
    private var seen = 0
    private var slots = 0
    private weak var conversation: RedisConversation?

    init(_ request: ScanRequest) { self.request = request }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        guard let mark = request.cursor.mark, let slot = Slot(request.cursor.slot) else { return start(after: nil) }
        let places = conversation.redis.places
        guard let key = places.key(of: mark, in: slot) else { return search(slot, mark, after: nil) }
        places.pass(key, in: slot)
        start(after: key)
    }

    // MARK: Resolving a cursor from another node

    /// If the cursor's key is gone and no node remembers it, the slot is scanned from its start. Some keys are then returned twice, but none
    /// is missed.
    private func search(_ slot: Slot, _ mark: KeyMark, after previous: [UInt8]?) {
        conversation?.ask(.place(mark, after: previous), of: slot) { [self] outcome in
            guard case .answer(.keys(let found, let after, _)) = outcome else { return end(RedisFault(outcome)) }
            let key: [UInt8]? = found.first { KeyMark(of: $0) == mark }
            if key == nil, let after { return search(slot, mark, after: after) }
            start(after: key)
        }
    }

    // MARK: The walk

    private func start(after key: [UInt8]?) {
        guard let conversation else { return }
        let database = conversation.session.database
        let walk = RingWalk(
            conversation, over: database, from: RingWalk.Position(slot: request.cursor.slot, after: key),
            pageMax: request.count,
            window: conversation.redis.slots(with: request.count))
        walk.onKeys = { [self] in take($1.map(database.key), $2, of: $0) }
        walk.onEnd = { [self] in end($0) }
        // A gateway holds no slot, and cannot tell.
        let isSparse: Bool = (conversation.redis.ring?.counts).map { $0.keys < UInt64($0.held / 4) } == true
        EmptySlots.begin(walk, for: conversation, ifSparse: isSparse)
    }

    private func take(_ found: [[UInt8]], _ next: RingWalk.Position, of slot: Slot) -> RingWalk.Verdict {
        keys += found.filter(request.matches)
        // Expired keys count as scanned too.
        seen += next.after == nil ? found.count : max(found.count, request.count)
        if next.after == nil { slots += 1 }
        guard seen >= request.count || slots >= Self.emptySlotsMax, !next.isAtEnd, finish(next) else { return .goOn }
        return .stop
    }

    /// - Returns: false if no cursor can name that position. The page then continues.
    private func finish(_ next: RingWalk.Position) -> Bool {
        guard let conversation else { return true }
        var cursor = ScanCursor(slot: next.isAtEnd ? 0 : next.slot, mark: nil)
        if let key = next.after, let slot = Slot(next.slot) {
            guard conversation.redis.places.keep(key, in: slot) else { return false }
            cursor = ScanCursor(slot: next.slot, mark: KeyMark(of: key))
        }
        let write = { (keys: [[UInt8]], writer: inout RESPWriter) in
            writer.array(2)
            writer.bulk(String(cursor.rawValue))
            writer.bulks(keys)
        }
        if let type = request.type, !keys.isEmpty {
            conversation.filter(keys, byType: type, write: write)
        } else {
            conversation.finish { write(keys, &$0) }
        }
        return true
    }

    private func end(_ fault: RedisFault?) {
        if let fault {
            conversation?.fail(fault)
        } else {
            _ = finish(RingWalk.Position(slot: Slot.count))
        }
    }
}
