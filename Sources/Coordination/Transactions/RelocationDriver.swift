import TorcBase
import TorcModel

/// Runs a SWAPDB as 0.2.0 does, while the ring has nodes of that release. If the driver dies, `LockRecovery` resolves its locks.
///
///     lock the home ──▶ lock the others ──▶ read, stage ──▶ commit at the home ──▶ commit the others ──▶ await their end
///           └─────────────────┴──────────────────┴──▶ abort all      └── unanswered ──▶ the others ask the home
///
/// Invariants: the decision is sent only when everything is staged. From then on only the home can declare an abort. The outcome
/// `refused(.interrupted)` comes only after the locks are released, so that another attempt does not meet them.
final class RelocationDriver {
    private let relocation: Relocation
    private unowned let coordinator: Coordinator
    private let steps: StepSender
    /// Nil once the client is answered.
    private var answer: ((Outcome) -> Void)?
    /// The home's lock comes first.
    private var locks: [(id: SlotLock.ID, bytes: Int)] = []
    private var versions: [Slot: Version] = [:]
    private var bytes = 0
    private var collections: UInt32 = 0
    /// The reason for aborting.
    private var failure: Outcome?
    /// After the commit or abort: the answer, and the locks that must be released before it is sent.
    private var ending: (outcome: Outcome, locks: [SlotLock.ID])?
    private var isRenewing = false

    init(_ relocation: Relocation, at coordinator: Coordinator, answer: @escaping (Outcome) -> Void) {
        (self.relocation, self.coordinator, self.answer, steps) = (relocation, coordinator, answer, StepSender(coordinator))
    }

    var isOver: Bool { answer == nil }

    func begin() {
        let slots = relocation.slots
        lock(slots.prefix(1))
        then { driver in
            driver.lock(slots.dropFirst())
            driver.then { driver in
                driver.copySources()
                driver.then { $0.decide() }
            }
        }
    }

    func onTick() {
        if let (outcome, locks) = ending.take() { return awaitEnd(of: locks, outcome) }
        coordinator.replicator.onTransaction(over: locks.count)
        guard let home = locks.first?.id, !isRenewing else { return }
        isRenewing = true
        coordinator.ask(.relocation(.ask(home.version, isDriver: true)), of: [], in: home.slot) { [weak self] _ in
            self?.isRenewing = false
        }
    }

    // MARK: Up to the decision

    private func then(_ next: @escaping (RelocationDriver) -> Void) {
        steps.run { [unowned self] in
            guard let failure else { return next(self) }
            let aborted: [SlotLock.ID] = exchange(&locks, with: []).map(\.id)
            for lock in aborted { steps.add(.abort(lock.version), to: lock.slot) }
            if failure == .refused(.interrupted) { return steps.run { [unowned self] in awaitEnd(of: aborted, failure) } }
            steps.run {}
            answer.take()?(failure)
        }
    }

    private func fail(_ outcome: Outcome) {
        steps.dropUnsent()
        guard failure == nil else { return }
        switch outcome {
        case .unknown(let reason): failure = .unavailable(reason)
        case .answer: failure = .refused(.interrupted)
        default: failure = outcome
        }
    }

    private func lock(_ slots: ArraySlice<Slot>) {
        for slot in slots {
            steps.add(.lock(relocation, home: locks.first?.id), to: slot) { [unowned self] in
                guard case .written(let version, _, .number(let size)) = $0 else { return fail($0) }
                let own = min(max(Int(size), 0), Limits.relocationBytesMax + 1)
                locks.append((SlotLock.ID(slot: slot, version: version), own))
                versions[slot] = version
                bytes += own
                if bytes > Limits.relocationBytesMax { fail(.refused(.relocationTooLarge)) }
            }
        }
    }

    private func copySources() {
        for (lock, bytes) in locks where bytes > 0 {
            for range in relocation.sources(in: lock.slot) {
                read(range, under: lock, bytes: bytes) { [unowned self] in stage(keys: $0, from: lock) }
            }
        }
    }

    private func read(
        _ range: NameRange, after: [UInt8]? = nil, under lock: SlotLock.ID, bytes: Int,
        _ onEntries: @escaping ([KeyedEntry]) -> Void
    ) {
        steps.add(.read(lock.version, range, after: after), to: lock.slot, bytes: min(bytes, Limits.piecePayloadMax)) {
            [unowned self] in
            guard case .answer(.piece(let piece?)) = $0, failure == nil else { return fail($0) }
            if !piece.isLast { read(range, after: piece.end, under: lock, bytes: bytes, onEntries) }
            if !piece.entries.isEmpty { onEntries(piece.entries.entries) }
        }
    }

    /// Stages each head before its pages, so that pages always have an owner.
    private func stage(keys: [KeyedEntry], from source: SlotLock.ID) {
        typealias Pages = (old: CollectionID, new: CollectionID, bytes: Int)
        var parts: [Slot: (changes: [LogEntry.KeyedChange], pages: [Pages])] = [:]
        for item in keys {
            guard let target = relocation.target(of: item.key, in: source.slot), let version = versions[target.slot] else {
                continue
            }
            var content = item.entry.content
            if let head = content.head, let old = head.id {
                // The entry that takes a lock creates no collection, so the ids of its version are unused.
                let new = CollectionID(version: version, number: collections)
                collections &+= 1
                content = content.renumbered(new)
                parts[target.slot, default: ([], [])].pages.append((old, new, Int(clamping: head.pageBytes)))
            }
            parts[target.slot, default: ([], [])].changes.append(
                .init(key: target.stagedName, change: .set(content, expiry: item.entry.expiry)))
        }
        for (slot, part) in parts.sorted(by: { $0.key < $1.key }) {
            stage(part.changes, in: slot) { [unowned self] in
                for (old, new, bytes) in part.pages {
                    read(.pages(old), under: source, bytes: bytes) { [unowned self] pages in
                        stage(
                            pages.map {
                                .init(key: new.name(ofPage: $0.key, in: slot), change: .set($0.entry.content, expiry: nil))
                            }, in: slot
                        ) {}
                    }
                }
            }
        }
    }

    private func stage(_ changes: [LogEntry.KeyedChange], in slot: Slot, then next: @escaping () -> Void) {
        var bytes = changes.reduce(0) { $0 + $1.key.count + 256 }
        for case .set(let content, _) in changes.map(\.change) { bytes += content.bytes.count }
        steps.add(.stage(versions[slot] ?? .zero, changes), to: slot, bytes: bytes) { [unowned self] in
            if case .written = $0, failure == nil { next() } else { fail($0) }
        }
    }

    // MARK: From the decision on

    private func decide() {
        let (home, others) = (locks[0].id, locks.dropFirst().map(\.id))
        coordinator.ask(.relocation(.commit(home.version, others: others)), of: [], in: home.slot) { [unowned self] outcome in
            switch outcome {
            case .written(_, _, let result):
                let unfinished: [SlotLock.ID] = result == .number(0) ? [] : [home]
                steps.announce(home, to: others, then: { [unowned self] in awaitEnd(of: $0 + unfinished, outcome) })
            case .unknown: answer.take()?(outcome)
            default:
                fail(outcome)
                then { _ in }
            }
        }
    }

    /// Answers once the locks are released, so that the client's next command does not wait and key counts are right.
    private func awaitEnd(of locks: [SlotLock.ID], _ outcome: Outcome) {
        var left: [SlotLock.ID] = []
        for lock in locks {
            steps.add(.ask(lock.version), to: lock.slot) { if RelocationStep.Standing($0) == .locked { left.append(lock) } }
        }
        steps.run { [unowned self] in if left.isEmpty { answer.take()?(outcome) } else { ending = (outcome, left) } }
    }
}

extension RelocationStep.Standing {
    /// Nil if the slot did not answer the question.
    init?(_ outcome: Outcome) {
        guard case .answer(.count(let number)) = outcome else { return nil }
        self.init(rawValue: number)
    }
}
