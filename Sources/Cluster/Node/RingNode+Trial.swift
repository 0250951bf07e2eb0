import TorcModel
import TorcStore

/// Coming back to the ring with a disk: is it all that this node has ever said?
///
/// A member may vote, promise, confirm and serve only if its disk has everything that it ever said durably; a disk id names one
/// such history. A folder that was put back from a backup, a snapshot or a copy has the id of a later one, and not what that one
/// said. So a node that starts asks the others first (`DiskHistory`, `Testimony`), and takes part in nothing before:
///
/// - where somebody has heard more of it, it is another disk from now on. It gets another id and comes back as a node that lost
///   its disk. What is in the folder stays there, counts for nothing, and is compared with the copies of others: what is equal
///   need not come again. Where a slot has no other copy an operator can have it go on with this one (`repair`);
/// - where another process has the disk's id, one of the two is to go (`RingNode+Rivals`);
/// - who does not answer within `failoverAfter` is not waited for. But nothing that counts is ever said to a node that has not
///   answered yet (`HeldLinks`), and what it says has the same effect then.
extension RingNode {
    /// The exit code for the host alone: the process is to go on with a new `RingNode` on the same folder.
    package static let startsAnew: Int32 = -1

    func beginTrial(_ records: [RingRecord], hasSeeds: Bool) {
        phase = .returning
        trial = Trial(of: me, records, hasSeeds: hasSeeds, since: now)
        replicator.isOnTrial = true
        for record in records where record.node != me && record.status != .gone {
            host.keepLink(to: record.node, at: record.address)
        }
        advanceTrial()
    }

    /// Every tick, and whenever somebody has said something.
    func advanceTrial() {
        guard let trial, phase == .returning,
            trial.isOver(now: now, patience: settings.replication.failoverAfter)
        else { return }
        if let witness = trial.witness { return comeBackAnew(because: "\(witness) has heard more of it") }
        endTrial(trial)
    }

    private func endTrial(_ trial: Trial) {
        guard let ringID else { return }
        self.trial = nil
        replicator.isOnTrial = false
        ownDisk.beginLife()
        enter(ringID, records: trial.records)
        guard phase != .over else { return }
        hasExchanged = isAlone(among: trial.records)
        for node in linkedNodes { releaseLink(to: node) }
        if trial.mustLeave { leave() }
    }

    /// The disk is not all that this node has said: from now on it is another one.
    func comeBackAnew(because reason: String) {
        guard phase != .over, phase != .stopping, phase != .left, let ringID = ringID ?? joiningRing else { return }
        do throws(StoreError) {
            try host.replaceDisk(of: ringID)
        } catch {
            return end(failing: error.message)
        }
        host.note(
            .warning(
                "data folder \(settings.place) is an older copy of the one that the ring knows of \(me): \(reason). "
                    + "So \(me) comes back as a node that lost its disk: it gets its copies from the others, and reuses what is "
                    + "equal here. Nothing need be done"))
        end(code: RingNode.startsAnew)
    }

    /// What the refusal of another node means for who asks whether its disk is old.
    /// - Returns: whether that is all.
    func takeForTrial(_ reason: String, isFinal: Bool, of whom: String) -> Bool {
        let node = NodeID(whom)
        let known = KnownRefusal(reason)
        if known == .olderCopy, ringID != nil {
            guard trial != nil else {
                comeBackAnew(because: "\(whom) has heard more of it")
                return true
            }
            trial?.witness = whom
            if let node { trial?.heard(node) }
        } else if known == .disputed, trial != nil {
            if let node { trial?.dispute(by: node) }
        } else {
            // Who is no member, or of another ring, knows nothing.
            if !isFinal, let node { trial?.heard(node) }
            return false
        }
        return true
    }
}
