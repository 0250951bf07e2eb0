import TorcEngine
import TorcModel
import TorcWire

/// Keeps what a write has added for the clients that are blocked on its key, until their commands have come back to the leader.
///
/// Invariant: while a key is promised, only those commands and additions behind its elements use it. Other requests wait in `Admission`.
/// A waiter that does not come back loses the promise with its wake-up.
final class Promises: AwaitedKeys {
    private unowned let clients: BlockedClients
    /// The keys to which the running command has added.
    private var additions: [KeyQueues] = []
    /// The key for which the latest procedure was given up.
    private(set) var obstacle: KeyQueues?
    /// True if a promise has ended for which requests wait.
    var hasEnded: Bool = false
    /// True while a request is admitted that has waited for a promise already. Busy queues always have one, so a flush waits only once.
    var isRetrying: Bool = false

    init(_ clients: BlockedClients) { self.clients = clients }

    func beginProcedure() -> Promises {
        additions.removeAll(keepingCapacity: true)
        obstacle = nil
        return self
    }

    var areAnyPromised: Bool { clients.areAnyPromised && !clients.has(.overtakeWaiters) }

    func admits(_ key: UnsafeRawBufferPointer, in database: Database, isHarmless: (KeyPromise) -> Bool) -> Bool {
        guard let queues = clients.queues(of: key, in: database), queues.isPromised else { return true }
        queues.additionCount += 1
        if isHarmless(queues.promise) { return true }
        obstacle = queues
        return false
    }

    func admitsFlush() -> Bool {
        if !isRetrying { obstacle = clients.latestPromised }
        return obstacle == nil
    }

    func noteAddition(to key: UnsafeRawBufferPointer, in database: Database) {
        if let queues = clients.queues(of: key, in: database) { additions.append(queues) }
    }

    func endCommand() {
        for queues in additions { clients.markDue(queues) }
        additions.removeAll(keepingCapacity: true)
    }

    /// The promised key that a request other than a procedure would change or lock.
    func obstacle(to request: ForwardedRequest) -> KeyQueues? {
        if let fetch = request.operation.fetch { return obstacle(to: fetch, in: request.slot) }
        let names: [[UInt8]] =
            switch request.operation {
            case .write: [request.key]
            case .batch(let items): items.map(\.key)
            default: []
            }
        return names.lazy.compactMap { [clients] name in
            clients.queues(named: name, in: Database(of: name, in: request.slot) == .zero ? Slot(key: name) : request.slot)
        }.first(where: \.isPromised)
    }

    /// A transaction may hold locks that keep a waiter from being woken. So it waits only for those that are awake.
    private func obstacle(to fetch: SlotFetch, in slot: Slot) -> KeyQueues? {
        guard !fetch.isOfWokenClient, clients.areAny(in: slot), !clients.has(.overtakeWaiters) else { return nil }
        if clients.isAnyDue { clients.wakeWaiters() }
        return fetch.names.lazy.compactMap { [clients] in clients.queues(named: $0, in: slot) }.first { $0.awakeCount > 0 }
    }

    /// Call this when a key may no longer be promised.
    func review(_ queues: KeyQueues) {
        guard !queues.isPromised else { return }
        if queues.holdsRequests { hasEnded = true }
        (queues.holdsRequests, queues.additionCount) = (false, 0)
    }
}
