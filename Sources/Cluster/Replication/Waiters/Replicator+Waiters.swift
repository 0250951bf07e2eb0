import TorcProtocol

/// Blocking commands at the primary (docs/design/procedures.md#waiting). It takes nothing for them: it tells the first of a line when its command
/// would be served, and that one's coordinator sends it as any other. So nothing is ever popped for a node that is dead or asleep, and a
/// waiter needs no rule of replication.
extension Replicator {
    /// For so long one that was woken keeps those behind it waiting.
    private static let wokenPatience = Duration.milliseconds(200)

    package var waiterCount: Int { procedures.waiters.count }

    func onWaiter(_ message: WaiterMessage, from node: NodeID) {
        switch message {
        case .wait(let number, let slot, let since, let lines, let procedure):
            let waiter = WaiterTable.Waiter(.init(node: node, number: number), in: slot, since: since, lines, procedure)
            procedures.watched.insert(slot)
            procedures.waiters.add(waiter, isLookedAt: !has(.wakeByWritesOnly))
        case .leave(let number): procedures.waiters.remove(.init(node: node, number: number))
        case .wake(let number): deliverWake(number)
        }
    }

    /// Its connection has closed: it leaves them anew on the next one.
    func forgetWaiters(of node: NodeID) {
        for waiter in procedures.waiters.all(of: node) { procedures.waiters.remove(waiter.id) }
    }

    func wakeWaiters() {
        // One may be the first in thousands of lines.
        var tried = Set<WaiterTable.ID>()
        procedures.waiters.takeDue { lines in
            let replica = replica(lines.slot)
            guard replica.leadership?.phase == .open, replica.isTrusted, !isLocked(replica), !procedures.isTurnLong() else {
                return false
            }
            for (_, line) in lines.all {
                guard let first = line.first, !first.isWoken, tried.insert(first.id).inserted, wouldBeServed(first, replica)
                else { continue }
                // Who only reads leaves all to the next.
                for waiter in first.procedure.isWrite ? [first] : line { wake(waiter) }
            }
            return true
        }
    }

    private func wouldBeServed(_ waiter: WaiterTable.Waiter, _ replica: Replica) -> Bool {
        defer { view.draft.end() }
        // The version is one that no page has yet.
        let version = replica.log.position.next(in: replica.epoch) ?? .zero
        guard case .written(.reply(let reply?)) = run(waiter.procedure, as: nil, version, replica) else { return true }
        return ProcedureReply(reply).sequel == nil
    }

    private func wake(_ waiter: WaiterTable.Waiter) {
        guard !waiter.isWoken else { return }
        waiter.isWoken = true
        procedures.waiters.woken.append((waiter, now))
        send(.waiter(.wake(waiter.id.number)), to: waiter.id.node)
    }

    /// Every tick. A node that does not come for what is there loses all its places in that slot, until it has tried again.
    func passOverSilentWaiters() {
        let table = procedures.waiters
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
