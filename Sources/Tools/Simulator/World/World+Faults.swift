import TorcBase

/// What each fault does. Each is left out where it makes no sense: a plan may be cut anywhere.
extension World {
    func perform(_ fault: Fault) {
        if isCloneRunning, !fault.isRecovery { return }
        note("fault: \(fault)", node: 0)
        let afterwards: (() -> Void)? = beforeFault?(fault)
        defer { afterwards?() }
        countFault()
        switch fault {
        // Who could tell a node that its disk is old must live to say so.
        case .crash, .power, .powerAll, .wipe: if !isOldDiskOnTrial { performOnProcess(fault) }
        case .stop: if !isOldDiskOnTrial { performOnRing(fault) }
        case .failDisk: if !isOldDiskOnTrial { performOnMachine(fault) }
        case .restart, .restartAll, .renew, .move, .pause: performOnProcess(fault)
        case .backUp, .putBack, .clone: performOnFolder(fault)
        case .clog, .unclog, .isolate, .split, .healAll, .breakConnection, .slowWay, .losePackets, .loseLargePackets:
            performOnNetwork(fault)
        case .jumpClock, .missetClock, .drift, .stallDisk, .fillDisk, .rot: performOnMachine(fault)
        case .join, .leave, .forget, .replicas, .pin, .drain, .convert: performOnRing(fault)
        case .maim(let slot, let first, let by): maim(slot, from: first, by: by)
        }
    }

    private func known(_ number: Int) -> SimulatedNode? {
        nodes.indices.contains(number) ? nodes[number] : nil
    }

    // MARK: Processes

    private func performOnProcess(_ fault: Fault) {
        switch fault {
        case .crash(let number, let effects):
            guard let node = known(number) else { return }
            if let effects, node.isRunning {
                node.effectsLeft = effects
            } else {
                node.end(isMachine: false, isSilent: false)
            }
        case .power(let number, let isSilent): known(number)?.end(isMachine: true, isSilent: isSilent)
        case .powerAll: for node in nodes { node.end(isMachine: true, isSilent: false) }
        case .restart(let number):
            if let node = known(number), node.hasJoined { node.start() }
        case .restartAll: for node in nodes where node.hasJoined { node.start() }
        case .wipe(let number):
            if let node = known(number), node.hasJoined, node.isRetired || mayLose(node) { wipe(node) }
        case .renew(let number):
            if let node = known(number), node.isRetired { wipe(node) }
        case .move(let number): known(number)?.move()
        case .pause(let number, let span): known(number)?.pause(for: span)
        default: break
        }
    }

    private func wipe(_ node: SimulatedNode) {
        node.end(isMachine: false, isSilent: false)
        let member = node.member
        node.wipe()
        checks.wiped(node, was: member)
    }

    // MARK: Folders

    private func performOnFolder(_ fault: Fault) {
        switch fault {
        case .backUp(let number):
            if let node = known(number), node.hasJoined, !node.isRetired { node.backUp() }
        case .putBack(let number):
            guard let node = known(number), node.hasJoined, !node.isRetired, !isOldDiskOnTrial,
                isKnownToBeOld(node), mayLose(node, isKnown: true)
            else { return }
            node.end(isMachine: false, isSilent: false)
            let member = node.member
            node.putBack()
            checks.wiped(node, was: member)
            node.start()
        case .clone(let number):
            guard let node = known(number), !isOldDiskOnTrial, isHeardByAll(node) else { return }
            let clone = addClone(of: node)
            checks.rot.copy(from: node, to: clone)
            clone.start()
        default: break
        }
    }

    /// A clone whose original is dead or cut off cannot be told from a node that has moved, and takes its place. The model knows one disk
    /// for each member, so a clone starts only where its original can object, and nothing else fails until it is turned away.
    private var isCloneRunning: Bool { nodes.contains { $0.isClone && $0.isUp } }

    /// False for the only node of a ring: its clone meets no other node, and is a second ring.
    private func isHeardByAll(_ node: SimulatedNode) -> Bool {
        let members = nodes.filter { $0.hasJoined && !$0.isRetired }
        return members.count > 1 && promptSince < now && network.cloggedWays.isEmpty && network.slownessMax == 1
            && node.isRunning && reached(by: node).count == members.count - 1
            && members.allSatisfy {
                $0.isRunning && $0.process?.phase == .ready && !$0.mayEnd && !$0.mayFail && $0.effectsLeft == nil
            }
    }

    /// Whether some node runs on a disk that was put back, and does not know that yet.
    private var isOldDiskOnTrial: Bool {
        !settings.replication.trustsOldDisks && nodes.contains { $0.isUp && !$0.isClone && checks.isLost($0.member) }
    }

    /// Whether all others have heard of more than the copy of the folder has. Who has heard of nothing cannot warn.
    private func isKnownToBeOld(_ node: SimulatedNode) -> Bool {
        guard let backup = node.backup, backup.diskID == node.disk.diskID else { return false }
        return nodes.allSatisfy { other in
            guard other !== node, other.hasJoined, !other.isRetired, !other.isClone else { return true }
            // A crash that is already scheduled would erase what this node has heard.
            guard other.effectsLeft == nil else { return false }
            return other.process?.testimony(of: node.member).map { $0.position > backup.position } ?? false
        }
    }

    // MARK: The network

    private func performOnNetwork(_ fault: Fault) {
        switch fault {
        case .clog(let from, let to): clog(from, to)
        case .unclog(let from, let to):
            if known(from) != nil, known(to) != nil { network.unclog(from: from, to: to) }
        case .isolate(let number):
            for other in nodes.indices {
                clog(number, other)
                clog(other, number)
            }
        case .split(let side, let bridge): split(side, bridge: bridge)
        case .healAll: healNetwork()
        case .breakConnection(let one, let other): network.breakConnections(between: one, and: other)
        case .slowWay(let from, let to, let factor):
            if known(from) != nil, known(to) != nil { network.slow(from: from, to: to, factor: factor) }
            // It may be healed before the next sample.
            noteDelays()
        case .losePackets(let node, let span):
            network.damage.losePackets(of: node, until: now + span)
            noteDelays()
        case .loseLargePackets(let node, let span):
            network.damage.loseLargePackets(of: node, until: now + span)
            noteDelays()
        default: break
        }
    }

    private func clog(_ from: Int, _ to: Int) {
        if known(from) != nil, known(to) != nil { network.clog(from: from, to: to) }
    }

    private func split(_ side: [Int], bridge: Int?) {
        for one in nodes.indices where side.contains(one) && one != bridge {
            for other in nodes.indices where !side.contains(other) && other != bridge {
                clog(one, other)
                clog(other, one)
            }
        }
    }

    /// Way by way, in an order of the seed's.
    func healNetwork() {
        network.endSlowness()
        var random = Random(seed: plan.seed ^ now.microseconds, purpose: 12)
        for way in network.cloggedWays.shuffled(using: &random) {
            schedule(after: random.duration(in: .zero ... .milliseconds(200))) { [unowned self] in
                network.unclog(from: way.from, to: way.to)
            }
        }
    }

    // MARK: Machines

    private func performOnMachine(_ fault: Fault) {
        switch fault {
        case .jumpClock(let number, let by, let isBack):
            known(number)?.clock.setWall(offBy: min(by, settings.skewMax), isBack: isBack)
        case .missetClock(let number, let by, let isBack):
            guard settings.missetsClock, let node = known(number), missetNode ?? number == number else { return }
            missetNode = number
            node.clock.setWall(offBy: by, isBack: isBack)
        case .drift(let number, let parts): known(number)?.clock.setDrift(parts, at: now)
        case .stallDisk(let number, let span): known(number)?.disk.stall(until: now + span)
        case .fillDisk(let number, let span): known(number)?.disk.fill(until: now + span)
        case .failDisk(let number):
            guard let node = known(number), node.isRunning else { return }
            node.mayFail = true
            node.disk.fail("the disk has failed; replace it")
            node.receive { _ in }
        case .rot(let number, let draw):
            if let node = known(number) { rot(node, draw: draw) }
        default: break
        }
    }

    // MARK: The ring

    private func performOnRing(_ fault: Fault) {
        switch fault {
        case .join(let number): known(number)?.start()
        case .leave(let number):
            guard let node = known(number), node.isRunning, stayingNodes > staysMin, !keepsTime(node),
                !rots || wholeNodes > settings.replicas
            else { return }
            node.depart { $0.leave() }
        case .stop(let number):
            guard let node = known(number), node.isRunning else { return }
            node.depart { $0.stop() }
        case .forget(let number, let by):
            guard let node = known(number), let other = known(by), node !== other, !node.isUp, node.hasJoined,
                other.isRunning, stayingNodes > staysMin, !keepsTime(node), mayLose(node)
            else { return }
            node.retire()
            checks.lose(node)
            other.receive { $0.forget(node.name) }
        case .replicas(let copies, let by):
            checks.watchHistory()
            guard let node = known(by), node.isRunning else { return }
            node.receive { $0.administer("REPLICAS \(copies) -when-possible", token: 0) }
            checks.changeUsers(at: node)
        case .convert(let by):
            guard settings.layout == .always, let node = known(by), node.isRunning else { return }
            node.receive { $0.administer("RING sharding=auto", token: 0) }
        case .drain(let number, let isDrained, let by):
            checks.watchHistory()
            guard let target = known(number), let node = known(by), node.isRunning else { return }
            node.receive { $0.administer("\(isDrained ? "DRAIN" : "UNDRAIN") \(target.name)", token: 0) }
        case .pin(let slot, let to, let by):
            checks.watchHistory()
            guard let node = known(by), node.isRunning else { return }
            let place = slots[slot % slots.count]
            let order = to.flatMap(known).map { "PIN \(place) \($0.name)" } ?? "UNPIN \(place)"
            node.receive { $0.administer(order, token: 0) }
            checks.changeUsers(at: node)
        default: break
        }
    }

    /// Whether the disk of `node` may be lost. All others must be there: where one is evicted at the same time, or
    /// about to leave, a slot may be left to one living and one lost member, before anybody has noticed the loss.
    /// - Parameter isKnown: whether all of them know of the loss at once.
    private func mayLose(_ node: SimulatedNode, isKnown: Bool = false) -> Bool {
        let others = nodes.filter { $0 !== node && $0.hasJoined && !$0.isRetired }
        return others.allSatisfy { $0.isRunning && $0.process?.phase == .ready }
            && checks.canLose(node, isKnown: isKnown)
    }

    /// Nodes that have a part in the ring, running or not, and are not about to leave it.
    private var stayingNodes: Int {
        nodes.count {
            $0.hasJoined && !$0.isReader && !$0.isRetired && $0.process?.phase != .leaving && $0.process?.phase != .left
        }
    }

    /// A ring of one goes by its clock, however wrong. `stayingNodes` cannot tell who has left and is about to come back.
    private func keepsTime(_ node: SimulatedNode) -> Bool { settings.missetsClock && node.number < 2 }

    /// Nodes that have all that they should have.
    private var wholeNodes: Int { nodes.count { $0.isRunning && !$0.isReader && !$0.isGateway && $0.process?.phase == .ready } }

    /// What has rotted is mended from the others: so many that they are a majority stay.
    private var rots: Bool {
        plan.steps.contains { if case .rot = $0.fault { true } else { false } }
    }

    /// Where disks are lost as well, the ring keeps as many nodes as it keeps copies: of two members both are
    /// needed, for ever.
    private var staysMin: Int { losesDisks ? max(2, settings.replicas) : 2 }

    var losesDisks: Bool {
        plan.steps.contains { step in
            switch step.fault {
            case .wipe, .putBack, .forget, .maim: true
            default: false
            }
        }
    }
}
