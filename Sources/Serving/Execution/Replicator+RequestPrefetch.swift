import TorcModel
import TorcReplication
import TorcStore

extension Replicator {
    /// Prefetches the shards and records that the requests are about to touch.
    package func prefetch(_ requests: UnsafeBufferPointer<RequestView>) {
        withUnsafeTemporaryAllocation(of: ShardID.self, capacity: requests.count) { shards in
            withUnsafeTemporaryAllocation(of: RecordName.self, capacity: requests.count) { records in
                var (recordCount, hasWrite): (Int, Bool) = (0, false)
                let isAlone: Bool = peers.isEmpty
                for (index, request) in requests.enumerated() {
                    shards.initializeElement(at: index, to: shard(of: request.slot))
                    hasWrite = hasWrite || request.isWrite
                    // A SET touches its record only when it commits, which on a ring is in a later turn.
                    if case .set = request.kind, !isAlone { continue }
                    records.initializeElement(at: recordCount, to: (request.slot, request.key))
                    recordCount += 1
                }
                prefetch(UnsafeBufferPointer(rebasing: shards[..<requests.count]), forAppending: hasWrite)
                if recordCount > 0 { store.prefetch(UnsafeBufferPointer(rebasing: records[..<recordCount])) }
            }
        }
    }

    /// Prefetches the records of a pipeline. It takes each command's first argument for its key, which is only a guess.
    func prefetch(_ commands: [RESPCommand], in database: Database) {
        let (home, nameBytesMax): (Slot?, Int) = (database.slot, 128)
        withUnsafeTemporaryAllocation(byteCount: Self.aheadMax * nameBytesMax, alignment: 1) { names in
            withUnsafeTemporaryAllocation(of: RecordName.self, capacity: Self.aheadMax) { records in
                var count: Int = 0
                for command in commands where command.count > 1 {
                    command.withWord(1) { key in
                        let length: Int = key.count + (home == nil ? 0 : Space.prefixBytes)
                        guard length <= nameBytesMax else { return }
                        let name: UnsafeMutableRawBufferPointer = .init(rebasing: names[(count * nameBytesMax)...].prefix(length))
                        if let home { Space.database.writeName(of: key, in: home, to: name) } else { name.copyMemory(from: key) }
                        records.initializeElement(at: count, to: (home ?? Slot(key: key), UnsafeRawBufferPointer(name)))
                        count += 1
                    }
                    if count == records.count {
                        store.prefetch(UnsafeBufferPointer(rebasing: records[..<exchange(&count, with: 0)]))
                    }
                }
                if count > 0 { store.prefetch(UnsafeBufferPointer(rebasing: records[..<count])) }
            }
        }
    }
}
