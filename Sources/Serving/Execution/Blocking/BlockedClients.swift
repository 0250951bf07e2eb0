import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// The wait queues of blocking commands at the leader (docs/design/procedures.md#waiting).
///
/// Invariant: a key is due whenever the head of one of its queues may succeed and has not been woken. That is after a write to the key,
/// and when a queue has a new head.
package final class BlockedClients: ReplicatorAccess {
    /// How long a woken waiter may hold up the waiters behind it.
    private static let wakeTimeout = Duration.milliseconds(200)

    var waiters: [Waiter.ID: Waiter] = [:]
    private var names: [Slot: [[UInt8]: KeyQueues]] = [:]
    private var slots = SlotSet()
    var due: [KeyQueues] = []
    /// Due keys that could not be checked, because the shard was not free or the turn was too long.
    var deferred: [KeyQueues] = []
    /// Busy keys that have been without waiters since the last tick.
    private var retiring: [KeyQueues] = []
    /// In order of waking. Some of these waiters have left since.
    private var woken = Deque<(waiter: Waiter, at: Instant)>()

    lazy var promises: Promises = Promises(self)
    /// How many waiters have been woken and have not left.
    private var awakeCount: Int = 0

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let runState: RunState

    init(_ replicator: Replicator, _ config: ServingConfiguration, _ runState: RunState) {
        (self.replicator, self.config, self.runState) = (replicator, config, runState)
    }

    package var waiterCount: Int { waiters.count }
    var wokenCount: Int { woken.count }
    var isAnyDue: Bool { !due.isEmpty }
    func areAny(in slot: Slot) -> Bool { slots.contains(slot) }

    var areAny: Bool { !slots.isEmpty }
    var areAnyPromised: Bool { awakeCount > 0 || !due.isEmpty || !deferred.isEmpty }

    func queues(of key: UnsafeRawBufferPointer, in database: Database) -> KeyQueues? {
        let slot: Slot = database.slot ?? Slot(key: key)
        return slots.contains(slot) ? names[slot]?[database.name(of: Array(key))] : nil
    }

    /// The promised key that is likely to be served last.
    /// - Parameters:
    ///   - database: nil stands for all.
    ///   - slot: likewise.
    func latestPromised(in database: Database?, of slot: Slot? = nil) -> KeyQueues? {
        func matches(_ itsDatabase: Database?, _ itsSlot: Slot) -> Bool {
            (database == nil || itsDatabase == database) && (slot == nil || itsSlot == slot)
        }
        func counts(_ queues: KeyQueues) -> Bool { queues.isPromised && matches(queues.database, queues.slot) }
        return due.last(where: counts) ?? deferred.last(where: counts) ?? latestAwake { matches($0.procedure.database, $0.slot) }
    }

    /// A key of the matching waiter that was woken last.
    func latestAwake(where matches: (Waiter) -> Bool) -> KeyQueues? {
        for index in (0..<woken.count).reversed() {
            guard case let waiter = woken[index].waiter, waiters[waiter.id] === waiter, matches(waiter) else { continue }
            return waiter.queues.first.flatMap { queues(named: $0.name, in: waiter.slot) }
        }
        return nil
    }

    func keys(of waiter: Waiter) -> [(key: [UInt8], database: Database)] {
        runState.runner?.declaredKeys(of: waiter.procedure, in: config.layout) ?? []
    }

    func queues(named name: [UInt8], in slot: Slot) -> KeyQueues? { names[slot]?[name] }

    func count(in queue: Wait.Line, of slot: Slot) -> Int {
        names[slot]?[queue.name]?.all.first { $0.purpose == queue.purpose }?.waiters.count ?? 0
    }

    // MARK: Queues

    /// A woken waiter's command has run. Until now it has kept its promise, also while its request was held or redirected.
    func onAttempt(of number: UInt64, from origin: Origin) {
        guard let node = origin == .coordinator ? me.node : replicator.peers[origin]?.member?.node,
            let waiter = waiters[Waiter.ID(node: node, number: number)], waiter.isWoken
        else { return }
        remove(waiter.id)
    }

    /// The link to the node has closed. It will register its waiters again on the next link.
    func forgetWaiters(of node: NodeID) {
        for waiter in all(of: node) { remove(waiter.id) }
    }

    private func all(of node: NodeID) -> [Waiter] {
        waiters.values.filter { $0.id.node == node }.sorted { $0.id.number < $1.id.number }
    }

    func add(_ waiter: Waiter) {
        remove(waiter.id, isReplaced: true)
        waiters[waiter.id] = waiter
        for queue in waiter.queues {
            let queues = names[waiter.slot]?[queue.name] ?? KeyQueues(queue.name, in: waiter.slot)
            names[waiter.slot, default: [:]][queue.name] = queues
            slots.insert(waiter.slot)
            let index = queues.all.firstIndex { $0.purpose == queue.purpose } ?? queues.all.count
            if index == queues.all.count { queues.all.append((queue.purpose, [])) }
            let position: Int = waiter.position(in: queues.all[index].waiters)
            queues.all[index].waiters.insert(waiter, at: position)
            queues.count(waiter, 1)
            if position == 0, !has(.wakeByWritesOnly) { markDue(queues) }
        }
    }

    func remove(_ id: Waiter.ID, isReplaced: Bool = false) {
        guard let waiter = waiters.removeValue(forKey: id) else { return }
        if waiter.isWoken { awakeCount -= 1 }
        for queue in waiter.queues {
            guard let queues = names[waiter.slot]?[queue.name],
                let index = queues.all.firstIndex(where: { $0.purpose == queue.purpose })
            else { continue }
            let position: Int = waiter.position(in: queues.all[index].waiters)
            queues.all[index].waiters.remove(at: position)
            queues.count(waiter, -1)
            if !isReplaced { queues.noteDeparture() }
            if queues.all[index].waiters.isEmpty { queues.all.remove(at: index) } else if position == 0 { markDue(queues) }
            if queues.all.isEmpty { retire(queues) }
            if waiter.isWoken { queues.awakeCount -= 1 }
            promises.review(queues)
        }
    }

    /// Forgets a key that has no waiters. A busy one stays until its burst has ended, since its workers are about to return.
    private func retire(_ queues: KeyQueues) {
        guard queues.all.isEmpty, names[queues.slot]?[queues.name] === queues else { return }
        guard !queues.isBusy(at: now) else { return retiring.append(queues) }
        names[queues.slot]?[queues.name] = nil
        guard names[queues.slot]?.isEmpty == true else { return }
        names[queues.slot] = nil
        slots.remove(queues.slot)
    }

    // MARK: Waking

    func noteChange(of name: UnsafeRawBufferPointer, in slot: Slot) {
        if Space(of: name, in: slot) ?? .database == .database, let queues = names[slot]?[Array(name)] { markDue(queues) }
    }

    func noteChangeOfAll(where isChanged: (Slot) -> Bool) {
        for slot in slots where isChanged(slot) {
            for (_, queues) in (names[slot] ?? [:]).sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) { markDue(queues) }
        }
    }

    func markDue(_ queues: KeyQueues) {
        if !queues.isDue { due.append(queues) }
        queues.isDue = true
    }

    var hasDeferred: Bool { !deferred.isEmpty }

    /// Checks the deferred keys again in this turn.
    func retryDeferred() { due += exchange(&deferred, with: []) }

    func wake(_ waiter: Waiter) {
        guard !waiter.isWoken else { return }
        waiter.isWoken = true
        awakeCount += 1
        for queue in waiter.queues { names[waiter.slot]?[queue.name]?.awakeCount += 1 }
        woken.append((waiter, now))
        send(.waiter(.wake(waiter.id.number)), to: waiter.id.node)
    }

    /// If a node ignores a wake-up, all its waiters in that slot are dequeued until it retries them.
    func onTick() {
        retryDeferred()
        promises.onTick()
        exchange(&retiring, with: []).forEach(retire)
        while !woken.isEmpty, now.since(woken[0].at) >= Self.wakeTimeout,
            let silent = woken.popFirst()?.waiter
        {
            guard waiters[silent.id] === silent else { continue }
            for waiter in all(of: silent.id.node) where waiter.slot == silent.slot {
                wake(waiter)
                remove(waiter.id)
            }
        }
    }
}
