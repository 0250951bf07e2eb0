import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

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
            filter(keys, byType: type, for: conversation, write: write)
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

    /// SCAN … TYPE: asks for the types of a page's keys, 1,000 at most in one query, and replies with the keys that match.
    /// - Parameter keys: at least one, grouped by slot.
    private func filter(
        _ keys: [[UInt8]], byType type: String, for conversation: RedisConversation,
        write: @escaping ([[UInt8]], inout RESPWriter) -> Void
    ) {
        let (wanted, database): (ArraySlice<UInt8>, Database) = (ArraySlice("+\(type)\r\n".utf8), conversation.session.database)
        var parts: [(slot: Slot, keys: [[UInt8]])] = []
        for key in keys {
            let slot: Slot = database.slot(of: key)
            if parts.last?.slot != slot || parts.last?.keys.count == 1_000 { parts.append((slot, [])) }
            parts[parts.count - 1].keys.append(key)
        }
        var missing: Int = parts.count
        for (index, part) in parts.enumerated() {
            let commands: [RESPCommand] = part.keys.map { RESPCommand([Array("type".utf8), $0]) }
            let procedure: Procedure = Procedure(commands, in: database, .two, isWrite: false)
            conversation.ask(.procedure(procedure), slot: part.slot, at: .quorum) { [self, unowned conversation] outcome in
                guard conversation.job === self else { return }
                guard var reply = outcome.procedureReply else { return conversation.fail(RedisFault(ofProcedure: outcome)) }
                parts[index].keys = part.keys.filter { _ in reply.next { _ in } == wanted }
                missing -= 1
                if missing == 0 { conversation.finish { write(parts.flatMap(\.keys), &$0) } }
            }
        }
    }
}
