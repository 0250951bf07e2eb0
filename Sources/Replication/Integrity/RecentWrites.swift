import TorcModel

/// What a stretch of the log leaves under the names that it changes in one slot. A repair needs that for the writes that its source had not
/// applied yet.
struct RecentWrites {
    private enum Result {
        case known(Entry?)
        /// The last patch of a record whose earlier value is unknown.
        case patched(by: LogEntry)
    }

    private let slot: Slot
    private var results: [[UInt8]: Result] = [:]

    /// - Parameter before: the record as it was before these entries, if that is known.
    init(_ entries: some Sequence<LogEntry>, in slot: Slot, before: ([UInt8]) -> Entry?) {
        self.slot = slot
        for entry in entries {
            entry.forEachChange(in: slot) { results[$0] = .known($1) }
            entry.forEachPatch { change in
                guard change.slot ?? slot == slot, case let name = Array(change.key) else { return }
                let old: Entry? =
                    switch results[name] {
                    case .known(let record): record
                    case .patched: nil
                    case nil: before(name)
                    }
                results[name] = change.patched(old, by: entry).map(Result.known) ?? .patched(by: entry)
            }
        }
    }

    /// The correct record under each name that `isWanted`, or nil for none.
    /// - Parameter stored: what the table has. It serves where only a patch is known, if it has that patch's checksum.
    /// - Returns: nil if some record cannot be worked out.
    func records(where isWanted: ([UInt8]) -> Bool, stored: ([UInt8]) -> Entry?) -> [[UInt8]: Entry?]? {
        var records: [[UInt8]: Entry?] = [:]
        for (name, result) in results.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) where isWanted(name) {
            switch result {
            case .known(let record): records.updateValue(record, forKey: name)
            case .patched(let entry):
                guard let value = stored(name)?.value, let record = record(name, with: value, by: entry) else { return nil }
                records[name] = record
            }
        }
        return records
    }

    private func record(_ name: [UInt8], with value: [UInt8], by entry: LogEntry) -> Entry? {
        var record: Entry?
        entry.forEachPatch { change in
            if name.withUnsafeBytes({ change.isOf($0, in: slot) }) { record = change.record(with: value, by: entry) }
        }
        return record
    }
}
