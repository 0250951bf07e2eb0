import TorcProtocol

/// A slot at its primary, for one procedure. Nothing but its batch is changed.
final class ProcedureView: SlotView {
    private let replicator: Replicator
    private let replica: Replica
    var batch: Batch

    init(of replica: Replica, at replicator: Replicator, version: Version) {
        self.replicator = replicator
        self.replica = replica
        batch = Batch(version: version, at: replicator.wallTime, notesEvents: replicator.notesEvents)
    }

    var slot: Slot { replica.slot }
    var now: Timestamp { replicator.wallTime }
    func draw() -> UInt64 { replicator.random.next() }

    private func before(_ name: [UInt8]) -> Entry? {
        replicator.has(.runOnTheTable) ? replicator.visibleEntry(name, in: slot) : replicator.latestEntry(name, of: replica)
    }

    func entry(_ name: [UInt8]) -> Entry? { batch.entry(name, on: before) }
    func unmet(_ expectations: [KeyedWrite]) -> WriteAnswer? { batch.unmet(expectations, on: before) }
    func shortage(for write: Write) -> String? {
        replicator.takesAtOnce ? nil : replicator.shortage(in: replica, for: .write(write))
    }
    func run(_ item: KeyedWrite) -> WriteAnswer { batch.run(item, on: before) }
    func run(_ items: [KeyedWrite]) -> WriteAnswer { batch.run(items, on: before) }

    var mark: WriteMark { batch.mark }
    func undo(to mark: WriteMark) { if !replicator.has(.keepHalfAScript) { batch.undo(to: mark) } }

    // MARK: Many keys

    private var prefixOfKeys: [UInt8] { Space.database.name(of: [], in: slot) }

    /// Those of which the table may not have the latest.
    private func changedNames(withPrefix prefix: [UInt8]) -> Set<[UInt8]> {
        var names = Set(batch.effects.keys)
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
        var names = Array(changed.filter { entry($0) != nil })
        var (next, left, isBeyond) = (Optional(prefix), countMax + changed.count, false)
        while next != nil, left > 0, !isBeyond {
            next = replicator.walkNames(in: slot, after: next, countMax: left) { view in
                isBeyond = !view.key.starts(with: prefix)
                left -= 1
                if !isBeyond, !view.isExpired(at: now), case let name = Array(view.key), !changed.contains(name) {
                    names.append(name)
                }
                return !isBeyond
            }
        }
        return (names.sorted { $0.lexicographicallyPrecedes($1) }, next == nil || isBeyond)
    }

    func keyCount() -> Int {
        changedNames(withPrefix: prefixOfKeys).reduce(Int(replicator.keyCounts(of: replica).database.keys)) {
            $0 + (entry($1) == nil ? 0 : 1) - (replicator.visibleEntry($1, in: slot) == nil ? 0 : 1)
        }
    }

    func randomName() -> [UInt8]? {
        for _ in 0..<Replicator.drawsMax {
            guard let name = replicator.drawName(of: replica) else { break }
            if Space(of: name, in: slot) == .database, entry(name) != nil { return name }
        }
        return names(withPrefix: prefixOfKeys, countMax: 1_000).names.randomElement(using: &replicator.random)
    }
}
