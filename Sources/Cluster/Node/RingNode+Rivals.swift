import TorcModel
import TorcWire

/// Two processes with one disk: a machine was cloned, or a data folder copied, and both started.
///
/// Only one of them may be that member. Whoever hears of the second while the first is there turns it away for the moment and
/// asks the first; where that one stays, the second hears for good that it has to go. Who takes part in the ring already stays
/// before who does not yet; then who is at the address that the ring knows; then the lower name: all who are asked say the same.
extension RingNode {
    /// Whoever has said nothing for so long may be gone.
    private static let silenceMax = Duration.seconds(1)

    func isHeard(_ node: NodeID) -> Bool {
        if trial != nil { return linkedNodes.contains(node) }
        return replicator.silence(of: node).map { $0 < Self.silenceMax } ?? false
    }

    private var takesPart: Bool { membership != nil }

    /// What to say to a process that introduces itself as a member that another one is; nil: it is the only one.
    func answerToRival(_ hello: Hello) -> Welcome? {
        let record = hello.record
        guard let rival = hello.start, !replicator.has(.letClonesIn) else { return nil }
        if record.member == settings.member {
            guard rival.life != ownDisk.life, takesPart || trial != nil else { return nil }
            guard stays(against: rival, at: record.address) else {
                return .refused(reason: KnownRefusal.disputed.rawValue, isFinal: false)
            }
            return .refused(reason: HandshakeRules.copied(record.node, livingAt: settings.address), isFinal: true)
        }
        guard let disk = disks[record.node], disk.member == record.member, let present = disk.life, present != rival.life,
            isHeard(record.node)
        else { return nil }
        if rivals.isRefused(rival.life) {
            let known = membership?.record(of: record.node) ?? trial?.record(of: record.node)
            return .refused(
                reason: HandshakeRules.copied(record.node, livingAt: (known ?? record).address), isFinal: true)
        }
        send(.disk(.rival(rival, address: record.address)), to: record.node)
        return .refused(reason: KnownRefusal.disputed.rawValue, isFinal: false)
    }

    /// `node` has heard of another process with this disk.
    func onRival(_ rival: NodeStart, at address: NodeAddress, seenBy node: NodeID) {
        guard rival.life != ownDisk.life, !isEchoOfThePast(rival.life) else { return }
        guard stays(against: rival, at: address) else {
            // A power failure may have erased an earlier start of this node from the disk's history.
            if takesPart, address == settings.address, rivals.isEcho(rival.life, now: now) { return }
            return end(failing: HandshakeRules.copied(me, livingAt: address))
        }
        if !rivals.isRefused(rival.life) {
            rivals.refuse(rival.life)
            host.note(
                .warning("a copy of data folder \(settings.place) was started at \(address); it is turned away"))
        }
        send(.disk(.stays(against: rival.life)), to: node)
    }

    /// Whether it is what an earlier start of this very node said before it ended.
    private func isEchoOfThePast(_ life: UInt64) -> Bool {
        ownDisk.contains(life) && rivals.isEcho(life, now: now)
    }

    /// `node` stays, that start of it goes.
    func refuse(_ rival: UInt64, inFavourOf node: NodeID) {
        if disks[node]?.life != rival { rivals.refuse(rival) }
    }

    private func stays(against rival: NodeStart, at address: NodeAddress) -> Bool {
        guard takesPart == rival.takesPart else { return takesPart }
        if let known = trial?.records.first(where: { $0.node == me })?.address {
            let (isHome, isRivalHome) = (settings.address == known, address == known)
            if isHome != isRivalHome { return isHome }
        }
        return ownDisk.life < rival.life
    }
}
