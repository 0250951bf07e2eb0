import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// A request that has not been admitted yet. Nothing has been done with it.
struct HeldRequest {
    let request: ForwardedRequest
    let origin: Origin
    var since: Instant
    var awaited: Awaited?

    /// True if it needs all keys of its slot, and waits for no other. A span may wait for a transaction that wants this slot next.
    var claimsSlot: Bool { if case .slot = awaited?.claim?.scope { true } else { request.operation.claimsSlot && span == nil } }
    var span: SlotFetch.Span? { request.operation.fetch?.span }
}

extension ForwardedRequest {
    /// Its connection has no earlier request open, and the requests that waited for it must not overtake it.
    var isOfWokenClient: Bool { wokenWaiter != nil }
    var wokenWaiter: UInt64? { if case .procedure(let procedure) = operation { procedure.wokenWaiter } else { nil } }
}

/// What a procedure has come upon while it ran, and found locked or promised.
enum Awaited {
    /// A database other than its own.
    case database(Database)
    case keys(Claim)
    /// A key that is promised to blocked clients.
    case promise(KeyQueues)

    var database: Database? { if case .database(let database) = self { database } else { nil } }
    var claim: Claim? { if case .keys(let claim) = self { claim } else { nil } }
}

/// Every request that waits at this node's gate, in the order of arrival. Each shard has a line of requests that wait for the shard itself.
/// A request that waits for the disk is *parked* in a line of its client connection instead, so that it delays no other client.
///
/// Invariants: an empty line is removed and never reused. No request runs in place ahead of a waiter of its shard, or in a partial shard of its
/// slot.
final class WaitQueue {
    struct Key: Hashable {
        let shard: ShardID
        private let session: UInt64
        private let lane: Lane?

        init(_ shard: ShardID) { (self.shard, session, lane) = (shard, 0, nil) }
        init(_ shard: ShardID, _ lane: Lane, of origin: Origin) {
            (self.shard, session, self.lane) = (shard, origin.session, lane)
        }

        var isParked: Bool { lane != nil }
    }

    /// The requests that keep their order: those of a client connection, in a partial shard for each slot.
    struct Sender: Hashable {
        private let session: UInt64
        private let lane: Lane
        private let slot: Slot?

        init(of request: ForwardedRequest, from origin: Origin, isPartial: Bool) {
            (session, lane, slot) = (origin.session, request.lane, isPartial ? request.slot : nil)
        }
    }

    final class Line {
        let key: Key
        /// Orders the lines by their creation.
        fileprivate let number: UInt64
        fileprivate(set) var requests: Deque<HeldRequest> = Deque()
        /// The number of requests of each sender. Nil in a parked line.
        fileprivate var senders: [Sender: Int]?
        fileprivate var isPartial: Bool = false
        fileprivate var spanCount: Int = 0
        /// How many fetches the first request has waited for, and since when.
        var fetches: (count: Int, since: Instant) = (0, .zero)

        fileprivate init(_ key: Key, number: UInt64) { (self.key, self.number) = (key, number) }

        func hasAny(of sender: Sender) -> Bool { senders?[sender] != nil }

        fileprivate func count(_ held: HeldRequest, by difference: Int) {
            guard senders != nil, case let sender = Sender(of: held.request, from: held.origin, isPartial: isPartial) else {
                return
            }
            let count: Int = (senders?[sender] ?? 0) + difference
            senders?[sender] = count > 0 ? count : nil
        }

        /// Searches from the end, where a sender's previous request usually is.
        func contains(where matches: (HeldRequest) -> Bool) -> Bool {
            (0..<requests.count).reversed().contains { matches(requests[$0]) }
        }
    }

    private var lines: [Key: Line] = [:]
    private var createdCount: UInt64 = 0
    /// The shards that have a line of their own, for a test without hashing.
    private var shards: ShardSet = ShardSet()
    /// For the slots of partial shards: how many requests wait, and how many of them claim the whole slot.
    private var slots: [Slot: (all: Int, claims: Int)] = [:]
    private var hasSlots: Bool = false
    private(set) var parkedCount: Int = 0

    var longestCount: Int { lines.values.map { $0.key.isParked ? 0 : $0.requests.count }.max() ?? 0 }
    func hasAny(in replica: Replica) -> Bool { shards.contains(replica.shard) }
    /// These two answer only for the slots of partial shards.
    @inline(__always)
    func hasAny(in slot: Slot) -> Bool { hasSlots && slots[slot] != nil }
    func hasClaim(on slot: Slot) -> Bool { hasSlots && slots[slot]?.claims ?? 0 > 0 }
    /// Whether a fetch waits that needs many slots of the shard.
    func hasSpan(in replica: Replica) -> Bool { self[replica]?.spanCount ?? 0 > 0 }
    subscript(replica: Replica) -> Line? { hasAny(in: replica) ? lines[Key(replica.shard)] : nil }
    subscript(key: Key) -> Line? { lines[key] }

    /// The lines with a matching request, oldest first.
    func lines(with matches: (HeldRequest) -> Bool) -> [Line] {
        lines.values.filter { $0.contains(where: matches) }.sorted { $0.number < $1.number }
    }

    @discardableResult
    func append(_ held: HeldRequest, to replica: Replica, isParked: Bool = false) -> Line {
        let key: Key = isParked ? Key(replica.shard, held.request.lane, of: held.origin) : Key(replica.shard)
        let line: Line = lines[key] ?? Line(key, number: createdCount)
        if line.requests.isEmpty { (lines[key], createdCount) = (line, createdCount + 1) }
        if !isParked, line.senders == nil { (line.senders, line.isPartial) = ([:], replica.isPartial) }
        line.requests.append(held)
        count(held, in: line, by: 1)
        if isParked {
            parkedCount += 1
        } else {
            shards.insert(replica.shard)
            replica.unsettle()
        }
        return line
    }

    func removeFirst(of line: Line) {
        guard let held = line.requests.popFirst() else { return }
        line.fetches.count = 0
        noteRemoval(of: held, from: line)
    }

    func takeAll(of replica: Replica) -> [HeldRequest] {
        var all: [HeldRequest] = []
        filter(self[replica]) {
            all.append($0)
            return false
        }
        return all
    }

    /// Keeps the requests for which `stays` returns true, in their order. It may change them, but must not use this queue.
    func filter(_ line: Line?, _ stays: (inout HeldRequest) -> Bool) {
        guard let line else { return }
        for index in 0..<line.requests.count {
            guard var held = line.requests.popFirst() else { return }
            if stays(&held) {
                line.requests.append(held)
            } else {
                if index == 0 { line.fetches.count = 0 }
                noteRemoval(of: held, from: line)
            }
        }
    }

    private func count(_ held: HeldRequest, in line: Line, by difference: Int) {
        line.count(held, by: difference)
        if held.span != nil { line.spanCount += difference }
        guard line.isPartial, case let (all, claims) = slots[held.request.slot] ?? (0, 0) else { return }
        slots[held.request.slot] = all + difference > 0 ? (all + difference, claims + (held.claimsSlot ? difference : 0)) : nil
        hasSlots = !slots.isEmpty
    }

    private func noteRemoval(of held: HeldRequest, from line: Line) {
        count(held, in: line, by: -1)
        if line.key.isParked { parkedCount -= 1 }
        guard line.requests.isEmpty else { return }
        lines[line.key] = nil
        if !line.key.isParked { shards.remove(line.key.shard) }
    }
}
