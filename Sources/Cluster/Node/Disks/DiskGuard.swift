import TorcBase
import TorcModel
import TorcWire
import TorcMembership
import TorcControl

/// Keeps a stale or cloned data folder from acting as a member.
///
/// Invariant: a member votes, promises, confirms and serves only if its disk has everything that it ever said durably.
///
/// **Stale folders.** A folder restored from a snapshot has the id of a later state. So nodes tell each other how far their disks are
/// (`Testimony`), and a starting node asks them before it takes part (`Trial`). If a peer knows a later state, the node gets a new disk
/// id and returns as one that lost its disk. It waits at most `failoverAfter`, but holds each link until that peer has answered
/// (`HeldLinks`).
///
/// **Clones.** A node that meets a second process with the same disk turns it away for now, and asks the first. All decide alike: the
/// process that is already in the ring stays; then the one at the address that the ring knows; then the lower start number.
final class DiskGuard {
    private static let toldPerTickMax: Int = 8
    /// A peer that is silent for this long may be gone.
    private static let silenceMax: Duration = .seconds(1)

    private var trial: Trial?
    private var disks: PeerDisks = PeerDisks()
    private var rivals: RivalStarts = RivalStarts()
    private unowned let local: any GuardedNode
    private let settings: NodeSettings

    init(_ local: any GuardedNode, settings: NodeSettings) { (self.local, self.settings) = (local, settings) }

    var knownPeers: [NodeID] { disks.nodes }
    var isOnTrial: Bool { trial != nil }

    /// True once the link to `node` may carry messages that count.
    func isCleared(with node: NodeID) -> Bool { trial == nil && disks[node]?.hasConfirmed == true }

    /// How far the member's disk is, by its own last report.
    func testimony(of member: Member) -> Testimony? { disks[member.node].flatMap { $0.member == member ? $0.testimony : nil } }

    /// Which start of the node is at the other end of its link, once it has said so.
    func life(of node: NodeID) -> UInt64? { disks[node]?.life }

    // MARK: Links

    func acquaintance(_ node: NodeID) -> HandshakeRules.Acquaintance? {
        (local.membership?.record(of: node) ?? trial?.record(of: node)).map { record in
            HandshakeRules.Acquaintance(
                record: record, liveness: local.liveness(of: node) ?? .dead, isConnected: isHeard(node),
                linkedDisk: disks[node]?.member.disk)
        }
    }

    private func isHeard(_ node: NodeID) -> Bool {
        isOnTrial ? local.linkedNodes.contains(node) : local.silence(of: node).map { $0 < Self.silenceMax } ?? false
    }

    func onAccepted(_ hello: Hello) { disks.introduce(hello.record.node, life: hello.start.life) }

    func onLinkOpened(with record: RingRecord) {
        disks.open(record)
        local.send(.disk(.question(life: local.ownDisk.life)), to: record.node)
        // No peer can know a disk that came to the ring with this start.
        if trial == nil, !local.ownDisk.hasEarlierLives { disks[record.node]?.hasConfirmed = true }
        if disks[record.node]?.hasConfirmed == true { trial?.heard(record.node) }
        local.releaseLink(to: record.node)
        onSeedAnswered()
    }

    func onLinkClosed(with node: NodeID) { disks[node]?.life = nil }

    func onMessage(_ message: DiskMessage, from node: NodeID) {
        switch message {
        case .question(let life):
            disks[node]?.life = life
            local.send(.disk(.answer(disks[node]?.testimony)), to: node)
        case .answer(let testimony): onAnswer(testimony, from: node)
        case .progress(let testimony): disks[node]?.testimony = testimony
        case .rival(let start, let address): onRival(start, at: address, seenBy: node)
        case .stays(let rival): if disks[node]?.life != rival { rivals.refuse(rival) }
        }
    }

    /// Every tick: tells a few peers how far the disk is.
    func report(_ progress: Testimony) {
        let nodes: [NodeID] = local.linkedNodes
        for _ in 0..<min(nodes.count, Self.toldPerTickMax) {
            let node: NodeID = disks.next(of: nodes)
            guard let disk = disks[node], disk.hasConfirmed, disk.told != progress else { continue }
            disks[node]?.told = progress
            local.send(.disk(.progress(progress)), to: node)
        }
    }

    // MARK: Stale folders

    func beginTrial(_ records: [RingRecord], hasSeeds: Bool) {
        invariant(!local.isInRing, "a disk is tried before its node enters the ring")
        trial = Trial(of: local.me, records, hasSeeds: hasSeeds, since: local.now)
    }

    func leaveAfterTrial() { trial?.mustLeave = true }

    /// Every tick, and after every answer.
    func advanceTrial() {
        guard let trial, local.phase == .returning, trial.isOver(now: local.now, patience: settings.replication.failoverAfter)
        else { return }
        if let witness = trial.witness { return local.comeBackAnew(because: "\(witness) has heard more of it") }
        self.trial = nil
        local.onTrialPassed(trial)
    }

    func stopAwaiting(_ node: NodeID) {
        trial?.heard(node)
        advanceTrial()
    }

    func onSeedAnswered() {
        trial?.asksSeeds = false
        advanceTrial()
    }

    private func onAnswer(_ testimony: Testimony?, from node: NodeID) {
        if let testimony, !local.ownDisk.covers(testimony), !local.has(.trustOldDisks), !local.has(.letClonesIn) {
            onStale(witness: node.text)
        } else {
            disks[node]?.hasConfirmed = true
            local.releaseLink(to: node)
        }
        stopAwaiting(node)
    }

    private func onStale(witness: String) {
        if isOnTrial { trial?.witness = witness } else { local.comeBackAnew(because: "\(witness) has heard more of it") }
    }

    /// - Returns: true if the refusal was about this disk, and is dealt with.
    func onRefusal(_ refusal: KnownRefusal?, isFinal: Bool, by peer: String, hasRing: Bool) -> Bool {
        let node: NodeID? = NodeID(peer)
        if refusal == .olderCopy, hasRing {
            onStale(witness: peer)
            if let node { trial?.heard(node) }
        } else if refusal == .disputed, isOnTrial {
            if let node { trial?.dispute(by: node) }
        } else {
            // A node outside this ring knows nothing about the disk.
            if !isFinal, let node { trial?.heard(node) }
            return false
        }
        return true
    }

    // MARK: Clones

    /// The refusal for a process whose disk another process is using; nil if it is the only one.
    func refusal(ofRival hello: Hello) -> Welcome? {
        let record: RingRecord = hello.record
        let disputed: Welcome = .refused(reason: KnownRefusal.disputed.rawValue, isFinal: false)
        guard !local.has(.letClonesIn) else { return nil }
        let rival: NodeStart = hello.start
        if record.member == settings.member {
            guard rival.life != local.ownDisk.life, local.isInRing || isOnTrial else { return nil }
            guard stays(against: rival, at: record.address) else { return disputed }
            return .refused(reason: HandshakeRules.copied(record.node, livingAt: settings.address), isFinal: true)
        }
        guard let disk = disks[record.node], disk.member == record.member, let present = disk.life, present != rival.life,
            isHeard(record.node)
        else { return nil }
        if rivals.isRefused(rival.life) {
            let address: NodeAddress = (acquaintance(record.node)?.record ?? record).address
            return .refused(reason: HandshakeRules.copied(record.node, livingAt: address), isFinal: true)
        }
        local.send(.disk(.rival(rival, address: record.address)), to: record.node)
        return disputed
    }

    /// `node` has met another process with this disk.
    func onRival(_ rival: NodeStart, at address: NodeAddress, seenBy node: NodeID) {
        guard rival.life != local.ownDisk.life else { return }
        // It may be a late message from an earlier start of this very node.
        if local.ownDisk.contains(rival.life), rivals.isEcho(rival.life, now: local.now) { return }
        guard stays(against: rival, at: address) else {
            // A power failure may have erased an earlier start of this node from the disk's history.
            if local.isInRing, address == settings.address, rivals.isEcho(rival.life, now: local.now) { return }
            return local.end(failing: HandshakeRules.copied(local.me, livingAt: address))
        }
        if !rivals.isRefused(rival.life) {
            rivals.refuse(rival.life)
            local.note(.warning("a copy of data folder \(settings.place) was started at \(address); it is turned away"))
        }
        local.send(.disk(.stays(against: rival.life)), to: node)
    }

    private func stays(against rival: NodeStart, at address: NodeAddress) -> Bool {
        guard local.isInRing == rival.takesPart else { return local.isInRing }
        if let known = trial?.record(of: local.me)?.address, (settings.address == known) != (address == known) {
            return settings.address == known
        }
        return local.ownDisk.life < rival.life
    }
}

/// The node that a `DiskGuard` watches over.
protocol GuardedNode: LocalNode {
    var phase: RingNode.Phase { get }
    var membership: Membership? { get }
    var ownDisk: OwnDisk { get }

    /// Starts to use a held link, if it is cleared.
    func releaseLink(to node: NodeID)
    func onTrialPassed(_ trial: Trial)
    /// Restarts the node under a new disk id.
    func comeBackAnew(because reason: String)
}
