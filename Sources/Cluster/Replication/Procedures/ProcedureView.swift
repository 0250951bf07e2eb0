import TorcProtocol

/// A slot at its primary, for one write after the other. Nothing but its draft is changed.
final class ProcedureView: SlotView {
    /// Which keeps this.
    private unowned(unsafe) let replicator: Replicator
    let draft: Draft
    var batch: Batch
    /// Shown in the place of what the slot has now.
    var snapshot: Snapshots.Snapshot?

    init(at replicator: Replicator) {
        self.replicator = replicator
        draft = Draft { [unowned(unsafe) replicator] in replicator.read($0, into: $1) }
        batch = Batch(draft: draft)
        batch.names = { [unowned self] in names(withPrefix: $0) }
    }

    private var slot: Slot { draft.slot }
    private var replica: Replica { replicator.replica(slot) }
    private func has(_ name: [UInt8]) -> Bool { draft.entry(name).isThere }

    func draw() -> UInt64 { replicator.random.next() }
    var isTurnLong: Bool { replicator.procedures.isTurnLong() }
    var hasRoom: Bool { replicator.takesAtOnce }
    func shortage(for write: Write) -> String? { hasRoom ? nil : replicator.shortage(in: replica, for: .write(write)) }
    func run(_ item: KeyedWrite) -> WriteAnswer { batch.run(item, isMove: replicator.has(.copyHeadsAlone)) }
    func run(_ items: [KeyedWrite]) -> WriteAnswer { batch.run(items) }
    func beginBatch() { batch.bytes = 0 }
    func undo(to mark: Draft.Mark) { if !replicator.has(.keepHalfAScript) { draft.undo(to: mark) } }

    var waiters: ((Wait.Line) -> Int)? {
        guard replicator.procedures.waiters.areAny(in: slot) else { return nil }
        return { [unowned self] in replicator.procedures.waiters.count(in: $0, of: slot) }
    }

    func keep(_ head: DraftEntry) -> UInt64 {
        let number = draw()
        if let entry = draft.copy(of: head) {
            replicator.procedures.snapshots.add(number, of: entry, named: Array(head.name), in: replica, now: replicator.now)
        }
        return number
    }

    // MARK: Many keys

    private var prefixOfKeys: [UInt8] { Space.database.name(of: [], in: slot) }

    /// Those of which the table may not have the latest.
    private func changedNames(withPrefix prefix: [UInt8]) -> Set<[UInt8]> {
        var names = Set<[UInt8]>()
        draft.forEachChanged { names.insert(Array($0.name)) }
        for entry in replica.log.entries(after: replica.log.commit) { entry.forEachChange { name, _ in names.insert(name) } }
        return names.filter { $0.starts(with: prefix) }
    }

    func names(withPrefix prefix: [UInt8]) -> [[UInt8]]? {
        let (names, areAll) = names(withPrefix: prefix, countMax: Limits.procedureNamesMax)
        return areAll ? names : nil
    }

    private func names(withPrefix prefix: [UInt8], countMax: Int) -> (names: [[UInt8]], areAll: Bool) {
        // A walk begins behind the prefix, which may be a name itself.
        let changed = changedNames(withPrefix: prefix).union([prefix])
        var names = Array(changed.filter(has))
        var (next, left, isBeyond) = (Optional(prefix), countMax + changed.count, false)
        while next != nil, left > 0, !isBeyond {
            next = replicator.walkNames(in: slot, after: next, countMax: left) { view in
                isBeyond = !view.key.starts(with: prefix)
                left -= 1
                if !isBeyond, !view.isExpired(at: draft.now), case let name = Array(view.key), !changed.contains(name) {
                    names.append(name)
                }
                return !isBeyond
            }
        }
        return (names.sorted { $0.lexicographicallyPrecedes($1) }, next == nil || isBeyond)
    }

    func keyCount() -> Int {
        changedNames(withPrefix: prefixOfKeys).reduce(Int(replicator.keyCounts(of: replica).database.keys)) {
            $0 + (has($1) ? 1 : 0) - (replicator.visibleEntry($1, in: slot) == nil ? 0 : 1)
        }
    }

    func randomName() -> [UInt8]? {
        for _ in 0..<Replicator.drawsMax {
            guard let name = replicator.drawName(of: replica) else { break }
            if Space(of: name, in: slot) == .database, has(name) { return name }
        }
        return names(withPrefix: prefixOfKeys, countMax: 1_000).names.randomElement(using: &replicator.random)
    }
}
