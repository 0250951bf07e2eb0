import TorcAdmin
import TorcCluster

/// Changes of the ring's users. Their book is a list of numbers here, to which each change adds its own.
struct UsersWatch {
    fileprivate var begun: UInt8 = 0
    fileprivate var done: [UInt8] = []
}

extension Checks {
    func changeUsers(at node: SimulatedNode) {
        guard users.begun < .max else { return }
        users.begun += 1
        let number = users.begun
        node.receive { [unowned self] process in
            process.changeUsers({ book, write in write((book ?? []) + [number]) }) { [unowned self] end in
                if end == .done { users.done.append(number) }
            }
        }
    }

    /// At rest all nodes go by the users that the ring keeps, and no change that was answered is missing.
    func disagreementOnUsers(_ nodes: [SimulatedNode]) -> String? {
        let latest = nodes.compactMap { $0.disk.live.tables[RingUsers.slot]?[RingUsers.name] }.max { $0.version < $1.version }
        let kept = latest.flatMap { try? RingUsers(entry: $0.value) }
        if let node = nodes.first(where: { $0.process?.users != kept }) { return "\(node) knows other users than the ring keeps" }
        // Where a majority's disks were lost they may be set back.
        guard world.counters.maimings == 0, let lost = users.done.first(where: { kept?.book.contains($0) != true }) else {
            return nil
        }
        return "change \(lost) of the users was answered, and is lost"
    }
}
