import TorcBase
import TorcEngine
import TorcModel
import TorcRequests
import TorcWire

/// Keeps what a write has added for the clients that are blocked on its key, until their commands have come back to the leader.
///
/// Invariant: while a key is promised, only those commands use it. Other requests wait in `Admission`. An addition behind the
/// promised elements passes if the key is busy or the addition has waited long. A waiter that does not come back loses the promise with its wake-up.
final class Promises: AwaitedKeys {
    /// Additions could renew a promise for ever, so they stop passing the requests that have waited this long for its end.
    private static let overtakingMax: Duration = .milliseconds(50)
    /// Queued additions wait for one waiter each. After this long they stop waiting, or the last ones would time out.
    private static let patience: Duration = .milliseconds(500)

    private unowned let clients: BlockedClients
    /// The keys to which the running command has added.
    private var additions: [KeyQueues] = []
    /// Leads from the other keys of a waiter's command, such as BLMOVE's destination, to the key that was promised to it.
    private var links: [[UInt8]: (queues: KeyQueues, since: Instant)] = [:]
    private var linkedSlots: SlotSet = SlotSet()
    /// The key for which the latest procedure was given up.
    private(set) var obstacle: KeyQueues?
    /// True if a promise has ended for which requests wait.
    var hasEnded: Bool = false
    /// True while a request is admitted that has waited for a promise already. Busy queues always have one, so a request waits only
    /// once for a key that it does not name.
    private var isRetrying: Bool = false
    private var hasWaitedLong: Bool = false

    init(_ clients: BlockedClients) { self.clients = clients }

    /// A request that has waited is about to run.
    func beginRetry(since: Instant, awaited: Awaited?) {
        if case .promise = awaited { isRetrying = true }
        hasWaitedLong = clients.now.since(since) >= Self.patience
    }

    func endRetry() { (isRetrying, hasWaitedLong) = (false, false) }

    func beginProcedure() -> Promises {
        additions.removeAll(keepingCapacity: true)
        obstacle = nil
        return self
    }

    var areAnyPromised: Bool { clients.areAnyPromised && !clients.has(.overtakeWaiters) }

    /// False if no request for a key of the slot has to wait.
    func mayHold(_ slot: Slot) -> Bool { clients.areAny(in: slot) || linkedSlots.contains(slot) }

    func admits(_ key: UnsafeRawBufferPointer, in database: Database, isHarmless: (KeyPromise) -> Bool) -> Bool {
        guard case let slot = database.slot ?? Slot(key: key), mayHold(slot) else { return true }
        obstacle = obstacle(to: database.name(of: Array(key)), in: slot, isHarmless: isHarmless)
        return obstacle == nil
    }

    func admitsAllKeys(of database: Database?) -> Bool {
        if !isRetrying { obstacle = clients.latestPromised(in: database) }
        return obstacle == nil
    }

    func noteAddition(to key: UnsafeRawBufferPointer, in database: Database) {
        if let queues = clients.queues(of: key, in: database) { additions.append(queues) }
    }

    func endCommand() {
        for queues in additions {
            if !queues.isPromised { for queue in queues.all { link(queue.waiters[0], to: queues) } }
            clients.markDue(queues)
        }
        additions.removeAll(keepingCapacity: true)
        isRetrying = false
    }

    /// Makes requests for the waiter's other keys wait for the promise of `queues`.
    func link(_ waiter: Waiter, to queues: KeyQueues) {
        guard case let keys = clients.keys(of: waiter), keys.count > 1 else { return }
        for (key, database) in keys {
            links[database.name(of: key)] = (queues, clients.now)
            linkedSlots.insert(database.slot ?? Slot(key: key))
        }
    }

    private func obstacle(to name: [UInt8], in slot: Slot, isHarmless: (KeyPromise) -> Bool) -> KeyQueues? {
        let now: Instant = clients.now
        if let queues = clients.queues(named: name, in: slot), queues.isPromised {
            queues.additionCount += 1
            queues.noteContention(at: now)
            let mayPass: Bool = hasWaitedLong || queues.isBusy(at: now) && now.since(queues.heldSince ?? now) < Self.overtakingMax
            return mayPass && isHarmless(queues.promise) ? nil : queues
        }
        guard !isRetrying, !hasWaitedLong, !links.isEmpty, let linked = links[name]?.queues, linked.isPromised else { return nil }
        linked.noteContention(at: now)
        return linked.isBusy(at: now) ? nil : linked
    }

    /// The promised key that a request other than a procedure would change, lock or list.
    func obstacle(to request: ForwardedRequest, wakeWaiters: () -> Void) -> KeyQueues? {
        if let fetch = request.operation.fetch { return obstacle(to: fetch, in: request.slot, wakeWaiters) }
        if case .crossSlot(.bundle(.run(let part, _))) = request.operation, part.flush != nil {
            return obstacle(toLockOnShardOf: request.slot, wakeWaiters)
        }
        if case .query(let query) = request.operation { return isRetrying ? nil : obstacle(to: query, in: request.slot) }
        let names: [[UInt8]] =
            switch request.operation {
            case .write: [request.key]
            case .batch(let items): items.map(\.key)
            default: []
            }
        for name in names {
            let slot: Slot = Database(of: name, in: request.slot) == .zero ? Slot(key: name) : request.slot
            if let queues = obstacle(to: name, in: slot, isHarmless: { _ in false }) { return queues }
        }
        return nil
    }

    /// In a ring of several shards, SCAN and RANDOMKEY are queries.
    private func obstacle(to query: SlotQuery, in slot: Slot) -> KeyQueues? {
        switch query {
        case .keys where clients.areAny(in: slot): clients.latestPromised(in: .zero, of: slot)
        case .randomKey: clients.latestPromised(in: .zero)
        default: nil
        }
    }

    /// A transaction may hold locks that keep a waiter from being woken. So it waits only for those that are awake.
    private func obstacle(to fetch: SlotFetch, in slot: Slot, _ wakeWaiters: () -> Void) -> KeyQueues? {
        if fetch.span != nil { return fetch.ticket == nil && !fetch.isBrief ? obstacle(toLockOnShardOf: slot, wakeWaiters) : nil }
        guard !fetch.isOfWokenClient, clients.areAny(in: slot), !clients.has(.overtakeWaiters) else { return nil }
        if clients.isAnyDue { wakeWaiters() }
        return fetch.names.lazy.compactMap { [clients] in clients.queues(named: $0, in: slot) }.first { $0.awakeCount > 0 }
    }

    /// A command on all keys holds other shards already, so it cannot wait for a waiter that may need those.
    private func obstacle(toLockOnShardOf slot: Slot, _ wakeWaiters: () -> Void) -> KeyQueues? {
        guard !isRetrying, !clients.has(.overtakeWaiters) else { return nil }
        if clients.isAnyDue { wakeWaiters() }
        func isLocal(_ waiter: Waiter) -> Bool {
            clients.replica(slot).holds(waiter.slot)
                && clients.keys(of: waiter).allSatisfy { $0.database.slot ?? Slot(key: $0.key) == waiter.slot }
        }
        guard let queues = clients.latestAwake(where: isLocal) else { return nil }
        return queues.all.allSatisfy { $0.waiters.prefix(while: \.isWoken).allSatisfy(isLocal) } ? queues : nil
    }

    /// Call this when a key may no longer be promised.
    func review(_ queues: KeyQueues) {
        guard !queues.isPromised else { return }
        if queues.holdsRequests { hasEnded = true }
        (queues.heldSince, queues.additionCount) = (nil, 0)
    }

    func onTick() {
        guard !links.isEmpty else { return }
        links = links.filter { $0.value.queues.isPromised && clients.now.since($0.value.since) < Self.patience }
        if links.isEmpty { linkedSlots = SlotSet() }
    }
}
