import TorcModel

/// Brings a database of an earlier format to the present one. It can be cut short at any point and run again.
struct FormatUpgrade {
    private static let recordsPerBatch: Int = 20_000

    let database: RocksDatabase

    func run(from format: UInt32) throws(RocksError) {
        if format < 9 {
            try gatherRequests()
            try removeExpiryIndex()
        }
        // The new format is recorded only behind all this.
        try database.flush()
        try database.markFormat()
    }

    /// Moves each remembered request from a record of its own into its slot's `RequestRecord`, in one batch with its delete.
    private func gatherRequests() throws(RocksError) {
        var from: [UInt8] = StorageKey.singleRequests.from
        while true {
            var (requests, keys): (RequestChanges, [[UInt8]]) = (RequestChanges(), [])
            try database.scan(.meta, from: from, to: StorageKey.singleRequests.to) { record in
                guard let (slot, version) = StorageKey.request(record.rawKey) else { return true }
                requests.add(RequestRecord.Edit(version: version, value: record.rawValue), of: slot)
                keys.append(record.key)
                return keys.count < Self.recordsPerBatch
            }
            guard let last = keys.last else { return }
            try database.write(logged: false) { batch in
                for key in keys { batch.add(.delete(.meta, key: key)) }
                requests.withOperands { operand in for slot in Slot.all { batch.merge(requests: operand(slot), of: slot) } }
            }
            from = last + [0]
        }
    }

    /// Nothing reads it: the table finds what expires.
    private func removeExpiryIndex() throws(RocksError) {
        var from: [UInt8] = []
        while true {
            var keys: [[UInt8]] = []
            try database.scan(.data, from: from, to: StorageKey.position) { record in
                if StorageKey.isExpiry(record.rawKey) { keys.append(record.key) }
                return keys.count < Self.recordsPerBatch
            }
            guard let last = keys.last else { return }
            try database.write(keys.map { .delete(.data, key: $0) }, logged: false)
            from = last + [0]
        }
    }
}
