import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// Short jobs on the keyspace. Each method must be called within a job, and ends it.
extension RedisConversation {
    /// CLUSTER GETKEYSINSLOT, or COUNTKEYSINSLOT if `countMax` is nil.
    func listKeys(in slot: Slot, countMax: Int?, after: [UInt8]? = nil, earlier: [[[UInt8]]] = []) {
        ask(.keys(after: after, countMax: UInt32(min(countMax ?? 0, 10_000))), of: slot) { [unowned self] outcome in
            guard case .answer(.keys(let page, let next, let total)) = outcome else { return fail(RedisFault(outcome)) }
            guard let countMax else { return finish { $0.integer(Int64(clamping: total)) } }
            guard next != nil, page.count < countMax else { return finish { $0.bulks(Array(earlier.joined()) + page) } }
            listKeys(in: slot, countMax: countMax - page.count, after: next, earlier: earlier + [page])
        }
    }

    /// RANDOMKEY: draws a node, weighted by the keys that it leads, and has it draw one of those. If that yields no key, it walks the ring
    /// from a random slot to the first key.
    func drawKey() {
        askNode({ $0.requestSlotOfDrawnNode(token: $1) }) { [unowned self] outcome in
            guard case .answer(.count(let number)) = outcome, let slot = Slot(Int(clamping: number)) else { return walkToKey() }
            ask(.query(.randomKey), slot: slot, at: .quorum) { [unowned self] outcome in
                guard case .answer(.keys(let keys, _, _)) = outcome, !keys.isEmpty else { return walkToKey() }
                finish { $0.bulk(keys[0]) }
            }
        }
    }

    private func walkToKey(from first: Int = .random(in: 0..<Slot.count), hasWrapped: Bool = false) {
        let walk: RingWalk = RingWalk(self, from: RingWalk.Position(slot: hasWrapped ? 0 : first), pageMax: 100)
        walk.onKeys = { [unowned self] _, keys, next in
            guard !keys.isEmpty || hasWrapped && next.slot > first else { return .goOn }
            finish { $0.bulk(keys.randomElement()) }
            return .stop
        }
        walk.onEnd = { [unowned self] error in
            if let error { return fail(error) }
            if hasWrapped { finish { $0.null() } } else { walkToKey(from: first, hasWrapped: true) }
        }
        walk.begin()
    }

    /// SCAN … TYPE: asks for the types of a page's keys, 1,000 at most in one query, and replies with the keys that match.
    /// - Parameter keys: at least one, grouped by slot.
    func filter(_ keys: [[UInt8]], byType type: String, write: @escaping ([[UInt8]], inout RESPWriter) -> Void) {
        let wanted: ArraySlice<UInt8> = ArraySlice("+\(type)\r\n".utf8)
        var parts: [(slot: Slot, keys: [[UInt8]])] = []
        for key in keys {
            let slot: Slot = session.database.slot(of: key)
            if parts.last?.slot != slot || parts.last?.keys.count == 1_000 { parts.append((slot, [])) }
            parts[parts.count - 1].keys.append(key)
        }
        var missing: Int = parts.count
        for (index, part) in parts.enumerated() {
            let commands: [RESPCommand] = part.keys.map { RESPCommand([Array("type".utf8), $0]) }
            let procedure: Procedure = Procedure(commands, in: session.database, .two, isWrite: false)
            ask(.procedure(procedure), slot: part.slot, at: .quorum) { [unowned self, scan = job] outcome in
                guard job === scan else { return }
                guard var reply = outcome.procedureReply else { return fail(RedisFault(ofProcedure: outcome)) }
                parts[index].keys = part.keys.filter { _ in reply.next { _ in } == wanted }
                missing -= 1
                if missing == 0 { finish { write(parts.flatMap(\.keys), &$0) } }
            }
        }
    }

}
