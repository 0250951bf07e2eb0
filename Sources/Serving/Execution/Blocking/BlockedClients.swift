import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Blocking commands at the leader (docs/design/procedures.md#waiting). It takes nothing for them: it tells the first waiters of a line when their
/// commands would be served, and their coordinators send them as any other. So nothing is ever popped for a node that is dead or asleep, and a
/// waiter needs no rule of replication.
package final class BlockedClients: ServingPart {
    let waiters: WaiterTable = WaiterTable()

    /// For so long one that was woken keeps those behind it waiting.
    private static let wokenPatience = Duration.milliseconds(200)

    private static let wokenAtOnceMax: Int = 128
    private static let burstMin: Int = 8

    package var waiterCount: Int { waiters.count }
    var isAnyDue: Bool { waiters.isAnyDue }
    func areAny(in slot: Slot) -> Bool { waiters.areAny(in: slot) }
    func count(in line: Wait.Line, of slot: Slot) -> Int { waiters.count(in: line, of: slot) }
    func noteChange(of name: UnsafeRawBufferPointer, in slot: Slot) { waiters.noteChange(of: name, in: slot) }
    func noteChangeOfAll(in slot: Slot) { waiters.noteChangeOfAll(in: slot) }
    /// Looks again at the keys whose shards were not free.
    func hurry() { waiters.hurry() }

    func onWaiter(_ message: WaiterMessage, from node: NodeID) {
        switch message {
        case .wait(let number, let slot, let since, let lines, let procedure):
            let waiter = WaiterTable.Waiter(.init(node: node, number: number), in: slot, since: since, lines, procedure)
            writeSets.watchHeads(in: slot)
            waiters.add(waiter, isLookedAt: !has(.wakeByWritesOnly))
        case .leave(let number): waiters.remove(.init(node: node, number: number))
        case .wake(let number): responder.coordinator?.onWake(number)
        }
    }

    /// Its connection has closed: it leaves them anew on the next one.
    func forgetWaiters(of node: NodeID) {
        for waiter in waiters.all(of: node) { waiters.remove(waiter.id) }
    }

    func wakeWaiters() {
        // One may be the first in thousands of lines.
        var tried = Set<WaiterTable.ID>()
        waiters.takeDue { lines in
            let replica = replica(lines.slot)
            guard admission.isClear(replica, .forWaking), !executor.isTurnLong() else { return false }
            for (_, line) in lines.all {
                guard let first = line.first, !first.isWoken, tried.insert(first.id).inserted else { continue }
                for waiter in served(in: line, of: replica) { wake(waiter) }
            }
            // What was read of a corrupt entry counts for nothing: the lines are looked at again after the repair.
            return !integrity.hasCorruptEntry(replica)
        }
    }

    /// Finds the waiters to wake by running their commands one after the other, in a draft that is thrown away.
    private func served(in line: [WaiterTable.Waiter], of replica: Replica) -> ArraySlice<WaiterTable.Waiter> {
        // The version is one that no page has yet.
        let view: ProcedureView = writeSets.begin(replica.nextVersion ?? .zero, of: replica)
        defer {
            view.draft.end()
            executor.clearOverrun()
        }
        func isServed(_ waiter: WaiterTable.Waiter) -> Bool {
            view.draft.scope = waiter.procedure.database == .zero ? .slotAmongOthers : .slot
            guard let reply = try? executor.runner?.run(waiter.procedure, on: view) else { return true }
            return !reply.isEmpty && ProcedureReply(reply).sequel == nil
        }
        guard let first = line.first, isServed(first) else { return [] }
        // A command that only reads leaves everything to the next one.
        guard first.procedure.isWrite else { return line[...] }
        // A try that was too long for the loop is undone, so the next one would find the same element.
        let others: ArraySlice<WaiterTable.Waiter> = line.dropFirst().prefix(Self.wokenAtOnceMax - 1)
        let count: Int = 1 + others.prefix { executor.overrun == nil && !executor.isTurnLong() && isServed($0) }.count
        // The tries of different nodes race each other. Except in a burst, the first waiter is to get the first element.
        return count >= Self.burstMin ? line.prefix(count) : line.prefix(count).prefix { $0.id.node == first.id.node }
    }

    private func wake(_ waiter: WaiterTable.Waiter) {
        guard !waiter.isWoken else { return }
        waiter.isWoken = true
        waiters.woken.append((waiter, now))
        send(.waiter(.wake(waiter.id.number)), to: waiter.id.node)
    }

    /// Every tick. A node that does not come for what is there loses all its places in that slot, until it has tried again.
    func onTick() {
        let table = waiters
        table.hurry()
        while !table.woken.isEmpty, now.since(table.woken[0].at) >= Self.wokenPatience,
            let silent = table.woken.popFirst()?.waiter
        {
            guard table.has(silent) else { continue }
            for waiter in table.all(of: silent.id.node) where waiter.slot == silent.slot {
                wake(waiter)
                table.remove(waiter.id)
            }
        }
    }
}
