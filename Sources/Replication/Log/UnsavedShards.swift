/// Shards whose record (`Replica.encodeRecord`) or progress (`encodeProgress`) has changed and goes into the batch of this turn.
///
/// Invariant: a shard is in each list once at most, and all that is marked in a turn is written with its batch.
struct UnsavedShards {
    private var records: [Replica] = []
    private var progress: [Replica] = []

    /// Whether there is nothing for the batch of this turn.
    var areNone: Bool { records.isEmpty && progress.isEmpty }

    mutating func addRecord(of replica: Replica) {
        guard !replica.isRecordDirty else { return }
        replica.isRecordDirty = true
        records.append(replica)
    }

    mutating func addProgress(of replica: Replica) {
        guard !replica.isProgressDirty else { return }
        replica.isProgressDirty = true
        progress.append(replica)
    }

    mutating func writeRecords(_ write: (Replica) -> Void) {
        guard !records.isEmpty else { return }
        // They lie in the store in this order, and are written faster in it.
        records.sort { $0.shard < $1.shard }
        for replica in records {
            replica.isRecordDirty = false
            write(replica)
        }
        records.removeAll(keepingCapacity: true)
    }

    mutating func writeProgress(_ write: (Replica) -> Void) {
        guard !progress.isEmpty else { return }
        for replica in progress {
            replica.isProgressDirty = false
            write(replica)
        }
        progress.removeAll(keepingCapacity: true)
    }
}
