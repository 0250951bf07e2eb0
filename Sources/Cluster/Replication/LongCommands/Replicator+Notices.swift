import TorcBase
import TorcModel
import TorcWire

/// Keeps requests alive that wait for a long command, and answers `BUSY` once a script has taken too long for that.
///
/// Invariant: a held request counts as new only when its coordinator has been told to wait for it. So, as elsewhere, the primary
/// does not carry out what was given up long ago, unless the notice was lost.
extension Replicator {
    /// After this long without a commit, a slot counts as stuck rather than busy.
    private static let commitPatience: Duration = .seconds(10)
    /// Added for each MiB that is uncommitted. A member whose RocksDB is far behind acknowledges only as fast as that catches up.
    private static let commitPatiencePerMiB: Duration = .milliseconds(250)

    func hearsOfLongCommands(_ origin: Origin) -> Bool {
        origin == .coordinator || peers[origin]?.member.map { features($0.node).contains(.largeJobsAndCaches) } ?? true
    }

    /// Every tick.
    func attendToBusySlots() {
        procedures.long.overrun = nil
        for command in longCommands where command.runsScript && command.runTime >= settings.busyAfter {
            refuseHeld(behind: command)
        }
        guard now >= procedures.long.nextNoticeAt, !procedures.holding.isEmpty || !procedures.long.slots.isEmpty else { return }
        procedures.long.nextNoticeAt = now + settings.requestTimeout / 8
        var slots: SlotSet = procedures.holding
        for slot in procedures.long.slots { slots.insert(slot) }
        for replica in slots.map(replica) {
            guard let leadership = replica.leadership, isBusy(replica, leadership) else { continue }
            if let command = leadership.longCommand { _ = tellToWait(for: command.request, at: command.origin) }
            leadership.renewHeld(at: now) { age(of: $0) < settings.requestTimeout && tellToWait(for: $0.request, at: $0.origin) }
            procedures.snapshots.renew(in: replica.slot, now: now)
        }
    }

    /// True if the slot works on a long command or transaction, its own or one that an earlier primary has left, and is getting on with it.
    private func isBusy(_ replica: Replica, _ leadership: Leadership) -> Bool {
        guard
            leadership.longCommand != nil || isReservedActively(leadership) && leadership.reservation?.isBrief == false
                || lock(of: replica).map({ $0.isOfLongCommand || $0.intent != nil && $0.state != .open }) == true,
            !leadership.isOpening,
            replica.isTrusted, !replica.isSealed, !replica.isDisputed, replica.configuration.map(reachesMajority) == true
        else { return false }
        guard let oldest = replica.log.entries(after: replica.log.commit).first else { return true }
        let bytes: Int = replica.log.entries(after: replica.log.commit).reduce(0) { $0 + $1.size }
        let patience: Duration = Self.commitPatience + Self.commitPatiencePerMiB * (bytes >> 20)
        return oldest.timestamp.milliseconds &+ patience.wholeMilliseconds > wallTime.milliseconds
    }

    /// - Returns: whether the coordinator was told.
    private func tellToWait(for request: ForwardedRequest, at origin: Origin) -> Bool {
        // A relocation has locked other slots, which must not wait as long.
        if case .relocation = request.operation { return false }
        guard origin == .coordinator || peers[origin]?.isConnected == true, hearsOfLongCommands(origin) else { return false }
        respond(.running, to: request.number, at: origin)
        return true
    }

    /// A second sending of the script's own request goes on waiting for its result.
    private func refuseHeld(behind script: LongCommand) {
        replica(script.request.slot).leadership?.removeHeld { item in
            guard item.request.request != script.request.request else { return false }
            respond(.outcome(.busy(Outcome.busyScript)), to: item.request.number, at: item.origin)
            return true
        }
    }
}
