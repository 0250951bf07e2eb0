import TorcModel
import TorcReplication

extension World {
    /// Moves the counters of a ring that has just settled to where the plan starts them.
    func age() {
        guard settings.firstSequence > 0 || settings.firstTicket > 0, failure == nil else { return }
        // No message about the old positions may still be under way.
        run(for: .seconds(2))
        let replicators: [Replicator] = nodes.compactMap { $0.process?.replicator }
        for node in nodes { node.process?.service.reservations.skipTickets(settings.firstTicket) }
        for slot in slots where settings.firstSequence > 0 {
            // A shard leaps as a whole, so none of its slots may have had a write. One that is still opening must stay at its base.
            guard let latest = checks.model(of: slot)?.latest,
                replicators.contains(where: {
                    $0.replica(slot).epoch == latest.epoch && $0.replica(slot).leadership?.phase == .open
                }),
                slots.allSatisfy({ !latest.slots.contains($0) || checks.model(of: $0)?.issued.isEmpty == true })
            else { continue }
            let position: Version = Version(epoch: latest.epoch, sequence: settings.firstSequence)
            for replicator in replicators { CounterLeap.advance(slot, to: position, in: replicator) }
            checks.expectStart(of: slot, at: position)
            schedule(after: .milliseconds(900)) { [unowned self] in checks.start(slot, at: position) }
        }
        // The model follows once the disks have the new positions.
        run(for: .seconds(1))
    }
}
