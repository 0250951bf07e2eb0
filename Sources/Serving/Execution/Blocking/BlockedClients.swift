import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Blocking commands at the leader (docs/design/procedures.md#waiting). It takes nothing for them: it tells the first waiters of a line when their
/// commands would be served, and their coordinators send them as any other. So nothing is ever popped for a node that is dead or asleep, and a
/// waiter needs no rule of replication.
///
/// Invariant: a key is due whenever the head of one of its queues may succeed and has not been woken. That is after a write to the key,
/// and when a queue has a new head.
package final class BlockedClients: ServingPart {
    /// Those of one name.
    private final class KeyQueues {
        let slot: Slot
        /// None is empty; each is in the order of `since`.
        var all: [(purpose: [UInt8], waiters: [Waiter])] = []
        var isDue = false

        init(in slot: Slot) { self.slot = slot }
    }

    /// For so long one that was woken keeps those behind it waiting.
    private static let wakeTimeout = Duration.milliseconds(200)

    private static let wokenAtOnceMax: Int = 128
    private static let burstMin: Int = 8

    private var waiters: [Waiter.ID: Waiter] = [:]
    private var names: [Slot: [[UInt8]: KeyQueues]] = [:]
    private var slots = SlotSet()
    private var arrivals: UInt64 = 0
    private var due: [KeyQueues] = []
    /// Due, where this node does not lead yet, or had no time.
    private var deferred: [KeyQueues] = []
    /// In the order in which they were; some have left since.
    private var woken = Deque<(waiter: Waiter, at: Instant)>()

    package var waiterCount: Int { waiters.count }
    var wokenCount: Int { woken.count }
    var isAnyDue: Bool { !due.isEmpty }
    func areAny(in slot: Slot) -> Bool { slots.contains(slot) }

    func count(in queue: Wait.Line, of slot: Slot) -> Int {
        names[slot]?[queue.name]?.all.first { $0.purpose == queue.purpose }?.waiters.count ?? 0
    }

    // MARK: Queues

    func onWaiter(_ message: WaiterMessage, from node: NodeID) {
        switch message {
        case .wait(let number, let slot, let since, let queues, let procedure):
            let id: Waiter.ID = Waiter.ID(node: node, number: number)
            arrivals += 1
            writeSets.watchHeads(in: slot)
            add(Waiter(id, in: slot, rank: (since, waiters[id]?.rank.arrival ?? arrivals), queues, procedure))
        case .leave(let number): remove(.init(node: node, number: number))
        case .wake(let number): responder.coordinator?.onWake(number)
        }
    }

    /// Its connection has closed: it leaves them anew on the next one.
    func forgetWaiters(of node: NodeID) {
        for waiter in all(of: node) { remove(waiter.id) }
    }

    private func all(of node: NodeID) -> [Waiter] {
        waiters.values.filter { $0.id.node == node }.sorted { $0.id.number < $1.id.number }
    }

    private func add(_ waiter: Waiter) {
        remove(waiter.id)
        waiters[waiter.id] = waiter
        for queue in waiter.queues {
            let queues = names[waiter.slot]?[queue.name] ?? KeyQueues(in: waiter.slot)
            names[waiter.slot, default: [:]][queue.name] = queues
            slots.insert(waiter.slot)
            let index = queues.all.firstIndex { $0.purpose == queue.purpose } ?? queues.all.count
            if index == queues.all.count { queues.all.append((queue.purpose, [])) }
            let last: Int? = queues.all[index].waiters.lastIndex { $0.rank < waiter.rank }
            let position: Int = last.map { $0 + 1 } ?? 0
            queues.all[index].waiters.insert(waiter, at: position)
            if position == 0, !has(.wakeByWritesOnly) { markDue(queues) }
        }
    }

    private func remove(_ id: Waiter.ID) {
        guard let waiter = waiters.removeValue(forKey: id) else { return }
        for queue in waiter.queues {
            guard let queues = names[waiter.slot]?[queue.name],
                let index = queues.all.firstIndex(where: { $0.purpose == queue.purpose }),
                let position = queues.all[index].waiters.firstIndex(where: { $0 === waiter })
            else { continue }
            queues.all[index].waiters.remove(at: position)
            if queues.all[index].waiters.isEmpty { queues.all.remove(at: index) } else if position == 0 { markDue(queues) }
            if queues.all.isEmpty { names[waiter.slot]?[queue.name] = nil }
        }
        guard names[waiter.slot]?.isEmpty == true else { return }
        names[waiter.slot] = nil
        slots.remove(waiter.slot)
    }

    // MARK: Waking

    func noteChange(of name: UnsafeRawBufferPointer, in slot: Slot) {
        if Space(of: name, in: slot) ?? .database == .database, let queues = names[slot]?[Array(name)] { markDue(queues) }
    }

    func noteChangeOfAll(in slot: Slot) {
        for (_, queues) in (names[slot] ?? [:]).sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) { markDue(queues) }
    }

    private func markDue(_ queues: KeyQueues) {
        if !queues.isDue { due.append(queues) }
        queues.isDue = true
    }

    /// Checks the deferred keys again in this turn.
    func retryDeferred() { due += exchange(&deferred, with: []) }

    func wakeWaiters() {
        // One may be the first in thousands of lines.
        var tried = Set<Waiter.ID>()
        for queues in exchange(&due, with: []) {
            queues.isDue = false
            guard !queues.all.isEmpty, !wakeHeads(of: queues, &tried) else { continue }
            queues.isDue = true
            deferred.append(queues)
        }
    }

    /// - Returns: false if the key has to be checked again later.
    private func wakeHeads(of queues: KeyQueues, _ tried: inout Set<Waiter.ID>) -> Bool {
        let replica: Replica = replica(queues.slot)
        guard admission.isClear(replica, .forWaking), !executor.isTurnLong() else { return false }
        for (_, queue) in queues.all {
            guard let first = queue.first, !first.isWoken, tried.insert(first.id).inserted else { continue }
            for waiter in served(in: queue, of: replica) { wake(waiter) }
        }
        // What was read of a corrupt entry counts for nothing: the lines are looked at again after the repair.
        return !integrity.hasCorruptEntry(replica)
    }

    /// Finds the waiters to wake by running their commands one after the other, in a draft that is thrown away.
    private func served(in queue: [Waiter], of replica: Replica) -> ArraySlice<Waiter> {
        // The version is one that no page has yet.
        let view: ProcedureView = writeSets.begin(replica.nextVersion ?? .zero, of: replica)
        defer {
            view.draft.end()
            executor.clearOverrun()
        }
        func isServed(_ waiter: Waiter) -> Bool {
            view.draft.scope = waiter.procedure.database == .zero ? .slotAmongOthers : .slot
            guard let reply = try? executor.runner?.run(waiter.procedure, on: view) else { return true }
            return !reply.isEmpty && ProcedureReply(reply).sequel == nil
        }
        guard let first = queue.first, isServed(first) else { return [] }
        // A command that only reads leaves everything to the next one.
        guard first.procedure.isWrite else { return queue[...] }
        // A try that was too long for the loop is undone, so the next one would find the same element.
        let others: ArraySlice<Waiter> = queue.dropFirst().prefix(Self.wokenAtOnceMax - 1)
        let count: Int = 1 + others.prefix { executor.overrun == nil && !executor.isTurnLong() && isServed($0) }.count
        // The tries of different nodes race each other. Except in a burst, the first waiter is to get the first element.
        return count >= Self.burstMin ? queue.prefix(count) : queue.prefix(count).prefix { $0.id.node == first.id.node }
    }

    private func wake(_ waiter: Waiter) {
        guard !waiter.isWoken else { return }
        waiter.isWoken = true
        woken.append((waiter, now))
        send(.waiter(.wake(waiter.id.number)), to: waiter.id.node)
    }

    /// Every tick. A node that does not come for what is there loses all its places in that slot, until it has tried again.
    func onTick() {
        retryDeferred()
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
