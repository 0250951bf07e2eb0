import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// Carries out the walk of a fetch, behind all writes in the log. It changes and locks nothing.
final class Surveyor: ReplicatorAccess {
    private static let namesPerWalkMax: Int = 512
    /// A span has many slots with few keys each, so its answers are longer.
    private static let namesPerSpanMax: Int = 2_048

    let replicator: Replicator
    private let runState: RunState
    private let keyspace: Keyspace
    private let keyQueries: KeyQueries
    private let writeSets: WriteSets

    init(_ replicator: Replicator, _ runState: RunState, _ keyspace: Keyspace, _ keyQueries: KeyQueries, _ writeSets: WriteSets) {
        (self.replicator, self.keyspace, self.keyQueries, self.writeSets) = (replicator, keyspace, keyQueries, writeSets)
        self.runState = runState
    }

    func walk(_ fetch: SlotFetch, in slot: Slot, of replica: Replica, to answer: inout FetchAnswer) {
        guard let walk = fetch.walk else { return }
        let view: ProcedureView = writeSets.begin(replica.log.position, in: slot, of: replica)
        defer { view.draft.end() }
        // A command stays in its slot unless the shard has all of them. A span reads as if it had.
        if fetch.span != nil { view.draft.setSlots(replica.slots, spansRing: true) }
        switch walk {
        case .pages(let id): addPages(of: id, after: fetch.after, on: view, to: &answer)
        case .keys(let prefix):
            if let span = fetch.span {
                addKeys(withPrefix: prefix, after: fetch.after, in: span.indices, on: view, to: &answer)
            } else {
                _ = addKeys(withPrefix: prefix, after: fetch.after, in: slot, on: view, to: &answer)
            }
        case .census(let database): answer.census = census(of: database, in: replica, on: view)
        case .members(let members, let key):
            answer.scores =
                runState.runner?.scores(of: members, at: view.draft.entry(key), in: view.draft).map(\.bitPattern) ?? []
        }
    }

    private func addPages(of id: CollectionID, after: [UInt8]?, on view: ProcedureView, to answer: inout FetchAnswer) {
        let slot: Slot = view.slot
        let list: NamePage = view.names(
            withPrefix: id.name(in: .pages, of: slot), in: slot, after: after, countMax: Self.namesPerWalkMax)
        var bytes: Int = 0
        for name in list.names {
            guard bytes < Limits.piecePayloadMax else { return answer.after = answer.walked.last?.name }
            let page: Entry? = keyspace.verifiedEntryOrExpired(name, in: slot)
            answer.walked.append(FetchAnswer.Item(name: name, entry: page))
            bytes += page?.value.count ?? 0
        }
        answer.after = list.next
    }

    /// A key of database 0 tells its slot, so the last one says where the walk goes on.
    private func addKeys(
        withPrefix prefix: [UInt8], after: [UInt8]?, in indices: Range<Int>, on view: ProcedureView, to answer: inout FetchAnswer
    ) {
        var (next, after): (Slot?, [UInt8]?) = (after.map { Slot(key: $0) } ?? view.slotWithKeys(from: indices.lowerBound), after)
        var bytes: Int = 0
        while let slot = next, indices.contains(slot.index), view.draft.holds(slot) {
            bytes += addKeys(withPrefix: prefix, after: after, in: slot, on: view, to: &answer)
            if answer.after != nil { return }
            if answer.walked.count >= Self.namesPerSpanMax || bytes >= Limits.piecePayloadMax {
                return answer.after = answer.walked.last?.name
            }
            (next, after) = (view.slotWithKeys(from: slot.index + 1), nil)
        }
    }

    /// - Returns: the size of the names that it has added.
    private func addKeys(
        withPrefix prefix: [UInt8], after: [UInt8]?, in slot: Slot, on view: ProcedureView,
        to answer: inout FetchAnswer
    ) -> Int {
        let list: NamePage = view.names(withPrefix: prefix, in: slot, after: after, countMax: Self.namesPerWalkMax)
        let keys: [[UInt8]] = list.names.filter { Database(of: $0, in: slot) != nil }
        answer.walked += keys.map { FetchAnswer.Item(name: $0, entry: nil) }
        answer.after = list.next
        return keys.reduce(0) { $0 + $1.count }
    }

    private func census(of database: Database, in replica: Replica, on view: ProcedureView) -> FetchAnswer.Census {
        let keys: Int = view.keyCount(of: database)
        let flushed: UInt64 = keyspace.latestFlush(of: database, in: view.slot)?.bytes ?? 0
        let bytes: UInt64 = keys > 0 ? keyQueries.storedSize(of: database, in: replica).bytes.less(flushed) : 0
        return FetchAnswer.Census(keys: UInt64(max(keys, 0)), bytes: bytes)
    }
}
