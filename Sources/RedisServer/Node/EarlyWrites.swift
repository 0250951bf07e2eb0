import TorcModel
import TorcServing

/// Lets WAIT cover all of a connection's writes that may have been answered early, not only its last one.
///
/// A connection keeps the versions of its writes only for the slots of one-slot databases. For the 16,000 other slots it keeps a bit,
/// and waits for the latest write that any client of this node has made there. That may be more than it needs, but never less.
final class EarlyWrites {
    typealias Write = (slot: Slot, version: Version)

    /// What one connection has written since its last WAIT was satisfied.
    final class Record {
        /// The latest of each slot and epoch.
        fileprivate var own: [Write] = []
        fileprivate var slots: SlotSet = SlotSet()
        /// The number of the first entry of `endedEpochs` that concerns it.
        fileprivate var firstEnded: Int = 0
    }

    private static let endedEpochsMax: Int = 4 * Slot.count
    private static let ownMax: Int = 1_024

    var databases: AsyncDatabases = AsyncDatabases()
    /// By slot; made with the first write.
    private var latest: [Version] = []
    /// The latest write of each epoch that has ended. A later write says nothing about it: a failover may have undone it.
    private var endedEpochs: [Write] = []
    private var droppedEpochs: Int = 0

    func note(_ write: Write, in record: inout Record?) {
        let kept: Record = record ?? Record()
        record = kept
        guard Database(in: write.slot) != nil else { return noteShared(write, in: kept) }
        if let index = kept.own.lastIndex(where: { $0.slot == write.slot && $0.version.epoch == write.version.epoch }) {
            kept.own[index].version = max(kept.own[index].version, write.version)
        } else {
            if kept.own.count == Self.ownMax { kept.own.removeFirst() }
            kept.own.append(write)
        }
    }

    private func noteShared(_ write: Write, in record: Record) {
        if latest.isEmpty { latest = Array(repeating: .zero, count: Slot.count) }
        let known: Version = latest[write.slot.index]
        let endedBefore: Int = droppedEpochs + endedEpochs.count
        if known != .zero, known.epoch != write.version.epoch { endedEpochs.append((write.slot, min(known, write.version))) }
        latest[write.slot.index] = max(known, write.version)
        if record.slots.isEmpty { record.firstEnded = write.version < known ? endedBefore : droppedEpochs + endedEpochs.count }
        record.slots.insert(write.slot)
        guard endedEpochs.count > 2 * Self.endedEpochsMax else { return }
        endedEpochs.removeFirst(Self.endedEpochsMax)
        droppedEpochs += Self.endedEpochsMax
    }

    /// A member that has these writes has all writes of the record.
    func writes(of record: Record) -> [Write] {
        let ended: [Write] = endedEpochs.dropFirst(max(record.firstEnded - droppedEpochs, 0)).filter {
            record.slots.contains($0.slot)
        }
        return record.own + ended + record.slots.map { ($0, latest[$0.index]) }
    }
}
