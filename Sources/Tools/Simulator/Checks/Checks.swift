import TorcBase
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

/// Looks at a node after each of its turns, from outside, and compares what it has with the omniscient model
/// of each slot.
final class Checks {
    /// What was looked at already.
    private struct Seen {
        var life = 0
        var epoch: Epoch = 0
        var generation: UInt32 = 0
        var position = Version.zero
        var commit = Version.zero
        var holding = Replica.Holding.nothing
    }

    /// Changes whenever a replica's remembered requests do.
    private struct RequestState: Equatable {
        let life: Int
        let generation: UInt32
        let log: [Version]
        let count: Int
    }

    unowned let world: World
    private(set) var models: [SlotModel]
    /// By node, then by slot.
    private var seen: [[Seen]] = []
    private var durable: [[DurableSlot]] = []
    /// What was last read from each node's disk, by shard. Decoding a record again would be costly.
    private var decoded: [Int: [ShardID: DurableSlot]] = [:]
    /// What `checkRequests` last checked, by node and slot. A settling world asks again every few milliseconds.
    private var checkedRequests: [Int: [Slot: RequestState]] = [:]
    /// What was on disks that are no more.
    private var lost: [Member: [DurableSlot]] = [:]
    /// The last version up to which a member ever had everything durably, by slot.
    private var reached: [Member: [Version]] = [:]
    var rot = RotWatch()
    var equal = EqualWatch()
    var stuck = StuckWatch()
    var history = HistoryWatch()
    var users = UsersWatch()
    var room = RoomWatch()
    private var ages: AgeWatch
    private var tables: TableComparer = TableComparer()
    /// Up to where the node whose turn it is has released provisional responses.
    private var released: [ShardPosition] = []

    init(_ world: World) {
        self.world = world
        models = world.slots.map { SlotModel(slot: $0, cachePolicy: world.settings.cachePolicy) }
        ages = AgeWatch(slots: world.slots.count)
    }

    func model(of slot: Slot) -> SlotModel? { index(of: slot).map { models[$0] } }

    /// The slot's model, if clients' answers can be judged by it: not after an accepted loss, which is counted.
    func judge(of slot: Slot) -> SlotModel? {
        guard model(of: slot)?.hasLost == true else { return model(of: slot) }
        world.skip(\.afterLoss)
        return nil
    }

    func expectStart(of slot: Slot, at position: Version) {
        if let index = index(of: slot) { models[index].expectStart(at: position) }
    }

    func start(_ slot: Slot, at position: Version) {
        if let index = index(of: slot) { models[index].start(at: position) }
    }

    private func index(of slot: Slot) -> Int? { world.slots.firstIndex(of: slot) }

    private func fail(_ problem: (Failure.Law, String)?) {
        if let (law, text) = problem { world.fail(law, text) }
    }

    private func makeRoom(for node: SimulatedNode) {
        while seen.count <= node.number {
            seen.append(Array(repeating: Seen(), count: models.count))
            durable.append(Array(repeating: DurableSlot(), count: models.count))
        }
    }

    // MARK: After a turn

    func afterTurn(of node: SimulatedNode) {
        makeRoom(for: node)
        guard !node.isGateway, let replicator = node.process?.replicator else { return }
        lookAtDisk(of: node)
        for index in models.indices {
            let replica: Replica = replicator.replica(models[index].slot)
            look(at: replica, of: node, index)
            if world.settings.replication.alwaysUsesLeases { checkLeases(on: replica, at: node) }
        }
        commitReleased(by: node)
        if node.isReader { checkAges(at: node, replicator) }
        node.disk.forgetAppended()
        room.endTurn(of: node)
        checkLimits(of: node)
    }

    func noteRelease(through position: ShardPosition) { released.append(position) }

    /// A member that answers its client takes the write for committed, though no log says so yet.
    private func commitReleased(by node: SimulatedNode) {
        for through in exchange(&released, with: []) {
            for index in models.indices where models[index].shard(in: through.epoch) == through.shard {
                for entry in models[index].lasting(after: models[index].committedEnd, through: through.position) {
                    commit(entry, of: node, index)
                }
            }
        }
    }

    private func look(at replica: Replica, of node: SimulatedNode, _ index: Int) {
        let last = seen[node.number][index]
        let isNew = last.life != node.life || last.generation != replica.generation
        guard
            isNew || last.epoch != replica.epoch || last.position != replica.log.position
                || last.commit != replica.log.commit || last.holding != replica.holding
        else { return }
        noteBeginningAnew(replica, node, index)
        if let configuration = replica.configuration, isNew || last.epoch != configuration.epoch {
            decide(configuration, index)
        }
        if isNew {
            for entry in replica.log.entries(after: replica.log.start) {
                fail(models[index].see(entry, at: node.member))
            }
        }
        for entry in node.disk.appended(to: replica.firstSlot) where models[index].wasIn(replica.shard, at: entry.version) {
            fail(models[index].see(entry, at: node.member))
            if let problem = room.look(at: entry, in: replica, of: node) { world.fail(.full, problem) }
        }
        // A copy begins with what others had committed.
        let isSame = last.life == node.life && last.holding == .whole && replica.holding == .whole
        for entry in newlyCommitted(replica, index, after: isSame ? last.commit : nil) {
            // A read replica or learner keeps what REPAIR has cut off until it has replaced its copy.
            if replica.heldEpoch < replica.epoch, models[index].givenUp.contains(entry.version) { continue }
            commit(entry, of: node, index)
        }
        checkTable(of: models[index].slot, replica, node)
        noteEqual(replica, node)
        if last.life == node.life, last.holding != .nothing, replica.holding == .nothing {
            checkGivenUp(replica, at: node, since: last.epoch)
        }
        seen[node.number][index] = Seen(
            life: node.life, epoch: replica.epoch, generation: replica.generation,
            position: replica.log.position, commit: replica.log.commit, holding: replica.holding)
    }

    /// An operator has the slot go on with a copy that is not complete: what it has is all that there is from now on.
    private func noteBeginningAnew(_ replica: Replica, _ node: SimulatedNode, _ index: Int) {
        guard let begun = replica.recoveredAt, begun.epoch == replica.epoch, replica.holding == .whole else { return }
        models[index].beginAnew(with: node.disk.live.tables[models[index].slot] ?? [:], at: begun.position, in: begun.epoch)
    }

    /// What is committed and still in the log, or was committed and trimmed in this very turn.
    private func newlyCommitted(_ replica: Replica, _ index: Int, after: Version?) -> [LogEntry] {
        let (start, commit) = (replica.log.start, replica.log.commit)
        let inLog = replica.log.entries(after: max(after ?? .zero, start)).prefix { $0.version <= commit }
        guard let after, after < start else { return Array(inLog) }
        return models[index].lasting(after: after, through: start) + inLog
    }

    private func decide(_ configuration: Configuration, _ index: Int) {
        guard models[index].configurations[configuration.epoch] != configuration else { return }
        fail(models[index].decide(configuration))
        world.countConfiguration()
        world.note("slot \(models[index].slot) has \(configuration.words)", node: 0)
        checkDeciders(of: configuration, index)
        checkCopies(index)
    }

    /// A majority of the members before have accepted it, on disk.
    private func checkDeciders(of configuration: Configuration, _ index: Int) {
        // The receiver decides for all parts of a union.
        guard models[index].predecessor(of: configuration) == configuration.predecessor else { return }
        guard configuration.parts.isEmpty || models[index].shard(in: configuration.predecessor) == configuration.shard
        else { return }
        guard let before = models[index].configurations[configuration.predecessor] else {
            if configuration.epoch > 1, configuration.epoch != world.settings.replication.firstEpoch {
                world.fail(.chain, "\(configuration.words) of slot \(models[index].slot) follows nothing")
            }
            return
        }
        let deciders = before.members.filter { durable(of: $0, index)?.hasAccepted(configuration) == true }
        if let repair = configuration.repair {
            let left = before.members.filter { !repair.lost.contains($0) }
            if !left.allSatisfy(deciders.contains) || repair.lost.contains(where: { lost[$0] == nil }) {
                world.fail(
                    .minority,
                    "\(configuration.words) of slot \(models[index].slot) was decided by \(deciders), left were \(left)")
            }
        } else if deciders.count < before.majority {
            world.fail(
                .minority,
                "\(configuration.words) of slot \(models[index].slot) was decided by \(deciders) of \(before.members)")
        }
    }

    private func commit(_ entry: LogEntry, of node: SimulatedNode, _ index: Int) {
        let end = models[index].committedEnd
        fail(models[index].commit(entry, at: node.member))
        guard models[index].committedEnd != end else { return }
        world.countCommit()
        if models[index].hasLost { world.skip(\.afterLoss) }
        ages.committed(models[index].committedEnd, in: index, at: world.now)
        checkCopies(index)
    }

    private func checkAges(at node: SimulatedNode, _ replicator: Replicator) {
        for index in models.indices where !models[index].hasLost {
            let replica = replicator.replica(models[index].slot)
            guard let end = ages.look(at: replica, index, of: replicator, at: world.now) else { continue }
            world.fail(.age, "\(node), a reader, takes slot \(models[index].slot) for younger than it is: it lacks \(end)")
        }
    }

    // MARK: Copies

    /// What that member has durably, or had when its disk was lost.
    private func durable(of member: Member, _ index: Int) -> DurableSlot? {
        if let frozen = lost[member] { return frozen[index] }
        guard let node = world.node(named: member.node), node.member == member else { return nil }
        makeRoom(for: node)
        return durable[node.number][index]
    }

    private func lookAtDisk(of node: SimulatedNode) {
        guard node.disk.takeTouched() else { return }
        func read(_ shard: ShardID) -> DurableSlot {
            let found: DurableSlot = DurableSlot(shard, on: node.disk.safe, known: decoded[node.number]?[shard])
            decoded[node.number, default: [:]][shard] = found
            return found
        }
        let shards: [DurableSlot] = world.slots.map(ShardID.init(startingAt:)).filter { node.disk.safe.meta[.shard($0)] != nil }
            .map(read)
        for (index, slot) in world.slots.enumerated() {
            let had = durable[node.number][index].covers(models[index].lastWrite)
            durable[node.number][index] = shards.first { $0.holds(slot) } ?? DurableSlot()
            let has = durable[node.number][index].covers(models[index].lastWrite)
            noteReached(node, index)
            if had != has { checkCopies(index) }
        }
    }

    private func noteReached(_ node: SimulatedNode, _ index: Int) {
        let now = durable[node.number][index]
        guard now.isWhole else { return }
        var all = reached[node.member] ?? Array(repeating: .zero, count: models.count)
        all[index] = max(all[index], now.position)
        reached[node.member] = all
    }

    /// Whether that member ever had a whole copy of a slot.
    func hasHeld(_ member: Member) -> Bool { reached[member] != nil }

    /// Whether every member of some configuration of that epoch or a later one has had `version` durably.
    func wasEverywhere(_ version: Version, in slot: Slot) -> Bool {
        guard let index = index(of: slot) else { return false }
        return models[index].configurations.values.contains { configuration in
            configuration.epoch >= version.epoch
                && configuration.members.allSatisfy { (reached[$0]?[index] ?? .zero) >= version }
        }
    }

    /// Whether the primary that gave `version` has had it durably.
    func wasDurable(_ version: Version, in slot: Slot) -> Bool {
        guard let index = index(of: slot),
            let primary = models[index].configurations[version.epoch]?.primary
        else { return false }
        return (reached[primary]?[index] ?? .zero) >= version
    }

    /// A majority of the latest members has every committed write; until that was so for the first time, a
    /// majority of the members before has.
    private func checkCopies(_ index: Int) {
        guard let latest = models[index].latest, models[index].lastWrite != .zero, !models[index].isMaimed
        else { return }
        if areEnough(holders(of: latest, index), of: latest) {
            models[index].wholeEpoch = latest.epoch
            return
        }
        let before = models[index].configurations[models[index].predecessor(of: latest)]
        if models[index].wholeEpoch < latest.epoch, let before, areEnough(holders(of: before, index), of: before) {
            return
        }
        world.fail(
            .copies,
            "slot \(models[index].slot) is committed up to \(models[index].committedEnd); of "
                + "\(latest.words) only \(holders(of: latest, index)) have that")
    }

    private func holders(of configuration: Configuration, _ index: Int) -> [Member] {
        let end = models[index].lastWrite
        return configuration.members.filter { durable(of: $0, index)?.covers(end) == true }
    }

    /// A lost disk counts for what was on it, as a member that never comes back; one copy must be left.
    private func areEnough(_ holders: [Member], of configuration: Configuration) -> Bool {
        holders.count >= configuration.majority && holders.contains { lost[$0] == nil }
    }

    /// Whether the disk of `node` may be lost: nothing is under way in any slot, and a majority of it has all
    /// without this node. Not where there are fewer than three copies: the lost one may be just about to become
    /// a member that is needed.
    /// - Parameter isKnown: whether the others know of the loss at once: then one of them that has all is enough, since no
    ///   majority comes about without it.
    func canLose(_ node: SimulatedNode, isKnown: Bool = false) -> Bool {
        world.settings.replicas >= 3
            && models.indices.allSatisfy { index in
                guard let latest = models[index].latest else { return true }
                // Of one or two members a learner may be the next, and needed.
                guard latest.members.contains(node.member) else { return latest.members.count > 2 || isQuiet(index) }
                let isQuiet = latest.members.allSatisfy { member in
                    lost[member] == nil && durable(of: member, index)?.isAtEase(in: latest) == true
                }
                // A slot of two members needs both, and would wait for an operator.
                guard latest.members.count > latest.majority else { return false }
                let left = holders(of: latest, index).filter { $0.node != node.name }
                return isQuiet && self.isQuiet(index) && left.count >= (isKnown ? 1 : latest.majority)
            }
    }

    /// Members of the latest configuration of the slot with that index whose loss would leave it no majority, and
    /// every slot one that has everything; nil: there are none. Nothing may be under way in any slot.
    func maimable(_ number: Int, from first: Int, sparing: SimulatedNode) -> [Member]? {
        let index = number % models.count
        guard let latest = models[index].latest, latest.members.count > 1 else { return nil }
        let turned = latest.members.indices.map { latest.members[($0 + first) % latest.members.count] }
        let victims = Array(
            turned.filter { $0 != sparing.member }.prefix(latest.members.count - latest.majority + 1))
        let isSafe = models.indices.allSatisfy { index in
            guard let latest = models[index].latest else { return false }
            return isQuiet(index) && latest.members.allSatisfy { lost[$0] == nil }
                && latest.members.contains { member in
                    !victims.contains(member) && durable(of: member, index)?.isAtEase(in: latest) == true
                }
        }
        return isSafe ? victims : nil
    }

    /// Nobody is about to decide anything: what is under way counts on disks that are there when it begins. Nor is
    /// there a learner that has all: it may be taken in at any moment.
    private func isQuiet(_ index: Int) -> Bool {
        world.nodes.allSatisfy { node in
            guard let replica = node.process?.replicator.replica(models[index].slot) else { return true }
            let members = replica.configuration?.members ?? []
            let learners =
                replica.leadership?.flows.filter { $0.isDeclared && !$0.isReader && !members.contains($0.member) } ?? []
            let isLearnt = replica.isComplete && !members.contains(node.member) && !node.isReader
            return !replica.isReconfiguring && !replica.isRetired && learners.isEmpty && !isLearnt
        }
    }

    /// The disks of these will not be used again.
    func maim(_ victims: [SimulatedNode]) {
        for node in victims { lose(node) }
        for index in models.indices {
            guard let latest = models[index].latest else { continue }
            models[index].isMaimed = latest.members.count { lost[$0] == nil } < latest.majority
        }
    }

    /// Whether that disk is out of use: lost, or put back to an earlier state.
    func isLost(_ member: Member) -> Bool { lost[member] != nil }

    /// Whether some slot has lost its majority and no operator has done anything about it.
    var isMaimed: Bool { models.contains(where: \.isMaimed) }

    /// The disk of `node` will not be used again.
    func lose(_ node: SimulatedNode) {
        makeRoom(for: node)
        lost[node.member] = durable[node.number]
    }

    func processEnded(_ node: SimulatedNode) {
        makeRoom(for: node)
        lookAtDisk(of: node)
    }

    /// - Parameter member: as it was.
    func wiped(_ node: SimulatedNode, was member: Member) {
        makeRoom(for: node)
        lost[member] = durable[node.number]
        for index in models.indices {
            durable[node.number][index] = DurableSlot()
            checkCopies(index)
        }
    }

    // MARK: Tables

    /// Whoever has a whole table has exactly what the committed writes up to its place made.
    func checkTable(of slot: Slot, _ replica: Replica, _ node: SimulatedNode) {
        guard replica.holding == .whole, let index = index(of: slot) else { return }
        let model = models[index]
        if tables.matches(model, at: replica.log.commit, on: node) { return checkTally(of: replica, model, node) }
        let table = node.disk.live.tables[slot] ?? [:]
        for key in model.states.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            let wanted = model.entry(of: key, at: replica.log.commit)
            guard table[key] != wanted else { continue }
            if let rot = rot.unrepaired(in: slot, at: node), rot.key == key, rot.corrupt == table[key],
                rot.original == wanted
                    || replica.isCorrupt && model.isOnlyPatched(key, from: rot.original, at: replica.log.commit)
            {
                continue
            }
            world.fail(
                .table,
                "\(node) has \(String(describing: table[key]?.version)) under a key of slot \(slot) at "
                    + "\(replica.log.commit), not \(String(describing: wanted?.version))")
        }
        if table.keys.contains(where: { model.states[$0] == nil }) {
            world.fail(.table, "\(node) has a key of slot \(slot) that nobody wrote")
        }
        checkTally(of: replica, model, node)
    }

    /// Equal positions, equal digests: that of the model.
    private func checkTally(of replica: Replica, _ model: SlotModel, _ node: SimulatedNode) {
        let (slot, tally): (Slot, Tally) = (model.slot, replica.tally(of: model.slot))
        let wanted = model.tally(at: replica.log.commit)
        // One slot's tally may be right while the copy is still being repaired.
        guard tally != wanted else { return replica.isCorrupt ? () : rot.sawRightTally(of: slot, at: node) }
        if let rot = rot.unrepaired(in: slot, at: node) {
            // The patches that did not fit the rotten entry are missing from the tally too.
            var wanted: Tally = wanted
            if replica.isCorrupt, node.disk.live.tables[slot]?[rot.key] == rot.corrupt,
                let patched = model.entry(of: rot.key, at: replica.log.commit)
            {
                wanted.remove(patched, key: rot.key)
                wanted.add(rot.original, key: rot.key)
                if tally == wanted { return }
            }
            // A write that replaced the rotten entry subtracted that instead of the original.
            var skewed = wanted
            skewed.add(rot.original, key: rot.key)
            skewed.remove(rot.corrupt, key: rot.key)
            // A start counts the slots again, with the rotten entry.
            var recounted: Tally = wanted
            recounted.remove(rot.original, key: rot.key)
            recounted.add(rot.corrupt, key: rot.key)
            if tally == skewed || node.life > rot.life && tally == recounted { return }
        }
        world.fail(
            .digest, "\(node) counts \(tally) in slot \(slot) at \(replica.log.commit), not \(wanted)")
    }

    /// Whoever has a whole table remembers each committed write since the last one that was forgotten, with its
    /// answer: else one that comes again takes effect twice. Those of a primary's own clients come again only if its
    /// epoch ended before it committed them, which cannot be seen from outside.
    func checkRequests(of replica: Replica, _ node: SimulatedNode) {
        let slot: Slot = replica.firstSlot
        guard replica.holding == .whole, let index = index(of: slot) else { return }
        let state: RequestState = RequestState(
            life: node.life, generation: replica.generation,
            log: [replica.requestsForgotten, replica.log.commit, replica.log.position, models[index].committedEnd],
            count: replica.requests?.count ?? 0)
        guard checkedRequests[node.number, default: [:]].updateValue(state, forKey: slot) != state else { return }
        let committed = models[index].committed
        let known = (replica.requests?.remembered ?? []).filter { $0.version <= replica.log.commit }
        for request in known where committed[request.version]?.entry.remembered != request {
            world.fail(
                .requests, "\(node) remembers \(request.request.words) as \(request.version) of slot \(slot)")
        }
        let forgotten = replica.requestsForgotten
        let versions = Set(known.map(\.version))
        let missing = models[index].committedEntries(after: forgotten).first {
            $0.version <= replica.log.commit && !$0.request.isOwn && !$0.request.isOfPrimary && !versions.contains($0.version)
        }
        if let missing {
            world.fail(.requests, "\(node) does not remember \(missing.words) of slot \(slot)")
        }
    }

    // MARK: Limits

    private func checkLimits(of node: SimulatedNode) {
        guard let process = node.process else { return }
        var exceeded: [Bound] = process.service.exceededBounds
        exceeded.check("requests in flight", process.coordinator.requestsInFlight, max: Limits.requestsInFlightMax)
        for bound in exceeded {
            world.fail(.limit, "\(node) has \(bound.count) \(bound.what), the limit is \(bound.max)")
        }
    }

    func exited(_ node: SimulatedNode, code: Int32) {
        if !node.mayExit(with: code) { world.fail(.exit, "\(node) ended by itself with code \(code)") }
    }
}
