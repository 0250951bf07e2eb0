import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Wakes the first waiters of a queue when their commands would succeed (docs/design/procedures.md#waiting). The leader pops nothing for a
/// waiter: its coordinator resends the command. So no element is popped for a dead or paused node, and waiters need no replication.
final class Waker: ReplicatorAccess {
    private static let wokenAtOnceMax: Int = 128
    private static let burstMin: Int = 8
    private var arrivals: UInt64 = 0

    let replicator: Replicator
    private let runState: RunState
    private let responder: Responder
    private let blockedClients: BlockedClients
    private let clearance: Clearance
    private let writeSets: WriteSets
    private let rollCall: RollCall

    init(
        _ replicator: Replicator, _ runState: RunState, _ responder: Responder, _ blockedClients: BlockedClients,
        _ clearance: Clearance, _ writeSets: WriteSets, _ rollCall: RollCall
    ) {
        (self.replicator, self.runState, self.responder, self.blockedClients) = (replicator, runState, responder, blockedClients)
        (self.clearance, self.writeSets, self.rollCall) = (clearance, writeSets, rollCall)
    }

    func onWaiter(_ message: WaiterMessage, from node: NodeID) {
        switch message {
        case .wait(let registration): blockedClients.add(makeWaiter(registration, of: node))
        case .leave(let number): blockedClients.remove(Waiter.ID(node: node, number: number))
        case .wake(let number): responder.coordinator?.onWake(number)
        case .hasWaiters: rollCall.add(node)
        case .rollCall(let configuration): responder.coordinator?.onRollCall(for: configuration, from: node)
        case .registered(let shard, let epoch): rollCall.onRegistered(in: shard, epoch: epoch, by: node)
        }
    }

    /// A waiter that registers again keeps its position.
    private func makeWaiter(_ registration: WaiterMessage.Registration, of node: NodeID) -> Waiter {
        arrivals += 1
        writeSets.watchHeads(in: registration.slot)
        let earlier: Waiter? = blockedClients.waiters[Waiter.ID(node: node, number: registration.number)]
        let side: Side? = runState.runner?.side(poppedBy: registration.procedure)
        return Waiter(registration, of: node, arrival: earlier?.rank.arrival ?? arrivals, side: side)
    }

    func wakeWaiters() {
        // One waiter may head thousands of queues.
        var tried = Set<Waiter.ID>()
        for queues in exchange(&blockedClients.due, with: []) {
            queues.isDue = false
            defer { blockedClients.promises.review(queues) }
            guard !queues.all.isEmpty, !wakeHeads(of: queues, &tried) else { continue }
            queues.isDue = true
            blockedClients.deferred.append(queues)
        }
    }

    /// - Returns: false if the key has to be checked again later.
    private func wakeHeads(of queues: KeyQueues, _ tried: inout Set<Waiter.ID>) -> Bool {
        let replica: Replica = replica(queues.slot)
        let database: Database = queues.all.first?.waiters.first?.procedure.database ?? .zero
        guard clearance.isClear(replica, .forWaking, for: database, in: queues.slot), !runState.isTurnLong() else { return false }
        for (_, queue) in queues.all {
            guard let first = queue.first, !first.isWoken, tried.insert(first.id).inserted else { continue }
            for waiter in served(in: queue, queues.slot, replica) {
                blockedClients.wake(waiter)
                blockedClients.promises.link(waiter, to: queues)
            }
        }
        // A result based on a corrupt entry is void. The queues are checked again after the repair.
        return !integrity.hasCorruptEntry(replica)
    }

    /// Finds the waiters to wake by running their commands in order, on a write set that is then discarded.
    private func served(in queue: [Waiter], _ slot: Slot, _ replica: Replica) -> ArraySlice<Waiter> {
        // No page has this version yet.
        let view: ProcedureView = writeSets.begin(replica.nextVersion ?? .zero, in: slot, of: replica)
        defer {
            view.draft.end()
            runState.clearOverrun()
        }
        func isServed(_ waiter: Waiter) -> Bool {
            view.draft.scope = waiter.procedure.database == .zero ? .slotAmongOthers : .slot
            guard let reply = try? runState.runner?.run(waiter.procedure, on: view) else { return true }
            return !reply.isEmpty && ProcedureReply(reply).sequel == nil
        }
        guard let first = queue.first, isServed(first) else { return [] }
        // A command that only reads leaves everything to the next one.
        guard first.procedure.isWrite else { return queue[...] }
        // An attempt that overran the turn is undone, so the next one would find the same element.
        let others: ArraySlice<Waiter> = queue.dropFirst().prefix(Self.wokenAtOnceMax - 1)
        let count: Int = 1 + others.prefix { runState.overrun == nil && !runState.isTurnLong() && isServed($0) }.count
        // Attempts from different nodes race each other. Except in a burst, the first waiter should get the first element.
        return count >= Self.burstMin ? queue.prefix(count) : queue.prefix(count).prefix { $0.id.node == first.id.node }
    }
}
