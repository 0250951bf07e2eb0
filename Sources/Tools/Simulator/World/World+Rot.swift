import TorcBase
import TorcModel
import TorcReplication

extension World {
    /// Flips one bit of one entry on the disk of `node`, in a slot whose other copies are intact and not being repaired.
    /// - Parameter draw: says where.
    func rot(_ node: SimulatedNode, draw: UInt64) {
        guard !losesDisks, settings.replicas >= 3 else { return }
        var random = Random(seed: draw)
        if settings.hasRelocations || settings.hasLongCommands || settings.hasCrossSlot, random.chance(permille: 500) {
            return rotRelocation(at: node, &random, triesLeft: 100)
        }
        let prefersExpiring = random.chance(permille: 200)
        if prefersExpiring, rot(node, &random, where: { _, entry in entry.expiry != nil }) { return }
        rot(node, &random) { _, _ in true }
    }

    /// Locks, votes and staged keys last for milliseconds, so this waits for one.
    private func rotRelocation(at node: SimulatedNode, _ random: inout Random, triesLeft: Int) {
        let space = [Space.lock, .lock, .votes, .staged].randomElement(using: &random)
        guard !rot(node, &random, where: { found, _ in found == space }), triesLeft > 0 else { return }
        schedule(after: random.duration(in: .zero ... .milliseconds(20))) { [unowned self, random] in
            var random = random
            rotRelocation(at: node, &random, triesLeft: triesLeft - 1)
        }
    }

    /// - Returns: whether an entry has rotted.
    @discardableResult
    private func rot(_ node: SimulatedNode, _ random: inout Random, where isWanted: (Space?, Entry) -> Bool) -> Bool {
        let candidates = slots.filter { mayRot($0, at: node) }.flatMap { slot in
            let wanted = (node.disk.live.tables[slot] ?? [:]).filter { isWanted(Space(of: $0.key, in: slot), $0.value) }
            return wanted.keys.sorted { $0.lexicographicallyPrecedes($1) }.map { (slot, $0) }
        }
        guard let (slot, key) = candidates.randomElement(using: &random),
            let (original, corrupt) = node.disk.rot(slot, key, draw: random.next())
        else { return false }
        let kind = Space(of: key, in: slot).map { "\($0)" } ?? "key"
        note("\(node) has a rotten entry in slot \(slot): \(kind), \(original.version)", node: node.number)
        checks.rot.add(
            RotWatch.Rot(node: node.number, life: node.life, slot: slot, key: key, original: original, corrupt: corrupt))
        return true
    }

    private func mayRot(_ slot: Slot, at node: SimulatedNode) -> Bool {
        guard let replica = node.process?.replicator.replica(slot) else { return false }
        let members: Set<Member> = Set(replica.configuration?.members ?? [])
        let siblings: [Slot] = slots.filter { Set(checks.model(of: $0)?.latest?.members ?? []) == members }
        return replica.isTrusted && replica.configuration == checks.model(of: slot)?.latest
            && replica.configuration?.members.count ?? 0 >= 3 && replica.isMember(node.member)
            && checks.rot.mayRot(slot, of: replica.slots, siblings: siblings, at: node, copiesMax: corruptCopiesMax)
            && !nodes.contains { $0.process?.replicator.replica(slot).isCorrupt == true }
    }

    /// A repair needs one intact copy of the shard, and other faults or a short backlog may leave the third member copying.
    private var corruptCopiesMax: Int {
        guard settings.replication.backlogBytesMax >= ReplicatorSettings().backlogBytesMax else { return 1 }
        let hasOtherFaults: Bool = plan.steps.contains { step in
            switch step.fault {
            case .rot, .healAll, .restartAll: false
            default: true
            }
        }
        return hasOtherFaults ? 1 : 2
    }
}
