import TorcBase
import TorcModel
import TorcRequests

/// Takes one backup after the other of the slots that transactions and relocations use, as `torc backup` does, but slowly.
///
/// Each slot must be what its writes made up to one version. The other workloads check that the slots agree with each other.
final class BackupWorkload: SideWorkload {
    typealias Content = [Slot: [[UInt8]: Entry]]

    private let slots: [Slot]
    private var cut: Cut = Cut(number: 0)
    private var beganAt: Instant = .zero
    private var content: Content = [:]
    /// Its number in the history of cross-slot transactions, if the world has those.
    private var transaction: Int?

    init(_ world: World) {
        slots = Set((world.crossSlot == nil ? [] : CrossSlotWorkload.slots) + (world.relocations?.slots ?? [])).sorted()
        super.init(world, number: 45)
    }

    func start() {
        (beganAt, content) = (world.now, [:])
        transaction = world.crossSlot?.beginBackup()
        ask(.openCut, in: slots[0], pause: .milliseconds(100)) { [unowned self] in
            guard case .count(let number) = $0 else { return start() }
            cut = Cut(number: number)
            read(slots[...])
        }
    }

    /// Asks again, at any node, until there is an answer.
    private func ask(_ query: SlotQuery, in slot: Slot, pause: Duration, _ hear: @escaping (SlotAnswer) -> Void) {
        clients.send(pause: pause) { node, token in
            node.process?.coordinator.submit(.query(query), key: [], slot: slot, consistency: .quorum, token: token)
        } hear: { [unowned self] outcome in
            if case .answer(let answer) = outcome { hear(answer) } else { ask(query, in: slot, pause: .milliseconds(100), hear) }
        }
    }

    private func read(_ rest: ArraySlice<Slot>) {
        guard let slot = rest.first else { return finish() }
        cut.slotsDone = slot.index
        content[slot] = [:]
        ask(.page(after: nil, cut: cut), in: slot, pause: .milliseconds(400)) { [unowned self] in
            guard case .piece(let piece?) = $0 else { return start() }
            goOn(after: piece, rest)
        }
    }

    private func goOn(after piece: SlotPiece, _ rest: ArraySlice<Slot>) {
        for item in piece.entries.entries { content[piece.slot]?[item.key] = item.entry }
        guard !piece.isLast else {
            check(piece.slot, at: piece.version)
            return read(rest.dropFirst())
        }
        ask(.page(after: piece.end, cut: cut), in: piece.slot, pause: .milliseconds(10)) { [unowned self] in
            guard case .piece(let next?) = $0 else { return start() }
            goOn(after: next, rest)
        }
    }

    private func finish() {
        let isJudged: Bool = slots.allSatisfy(mayJudge)
        if isJudged, let transaction { world.crossSlot?.endBackup(transaction, with: content) }
        if isJudged,
            let problem = world.crossSlot?.problem(ofBackup: content, since: beganAt)
                ?? world.relocations?.problem(ofBackup: content)
        {
            world.fail(.backup, "the backup at cut \(cut.number) \(problem)")
        }
        ask(.closeCut(cut.number), in: slots[0], pause: .zero) { [unowned self] _ in start() }
    }

    /// Pages are not verified, so a backup may have a rotten entry.
    private func mayJudge(_ slot: Slot) -> Bool {
        guard world.checks.judge(of: slot) != nil else { return false }
        guard !world.checks.rot.overlapping(in: slot, since: beganAt).isEmpty else { return true }
        world.skip(\.corruptReads)
        return false
    }

    private func check(_ slot: Slot, at version: Version) {
        guard mayJudge(slot), let model = world.checks.model(of: slot),
            model.entry(of: FlushMarker.name(in: slot), at: version) == nil
        else { return }
        let names: Set<[UInt8]> = Set(model.states.keys).union(content[slot, default: [:]].keys)
        let wrongCount: Int = names.count { name in
            name.withUnsafeBytes { SlotPiece.carries($0, in: slot) } && content[slot]?[name] != model.entry(of: name, at: version)
        }
        if wrongCount > 0 { world.fail(.backup, "\(wrongCount) entries of slot \(slot) are not as they were at \(version)") }
    }
}
