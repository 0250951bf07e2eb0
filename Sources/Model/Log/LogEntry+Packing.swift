import TorcBase

/// Changes that lie elsewhere, and can be walked more than once.
package protocol ChangeViews {
    func forEachView(_ body: (ChangeView) -> Void)
}

extension LogEntry {
    /// Copies the changes straight into the entry's packed form.
    /// - Returns: nil if there are none, or if they are too many or too large for that form.
    package init?(
        packing changes: some ChangeViews, version: Version, request: RequestID, timestamp: Timestamp, key: [UInt8],
        answer: BriefAnswer
    ) {
        var (count, packedCount, size, isSmall): (Int, Int, Int, Bool) = (0, 5, 0, true)
        var hasPatches: Bool = false
        let stamp: LogEntryStorage.Stamp = .init(version: version, request: request, timestamp: timestamp, answer: answer)
        changes.forEachView { view in
            if view.isPatch { hasPatches = true }
            let valueBytes: Int = view.value?.count ?? 0
            count += 1
            packedCount += 4 + view.key.count + view.packedBytes
            size += view.key.count + valueBytes + Change.bytesPerKey
            isSmall = isSmall && valueBytes <= PackedChanges.valueBytesMax
        }
        guard isSmall, (1...PackedChanges.countMax).contains(count) else { return nil }
        let storage: LogEntryStorage = key.withUnsafeBytes { key in
            .make(stamp, key: key, packedCount: packedCount, changeSize: size) { start in
                var target: UnsafeMutableRawPointer = start
                target.pack(PackedChanges.Kind.several.rawValue)
                target.pack(UInt32(count))
                changes.forEachView { view in
                    target.pack(field: view.key)
                    view.pack(into: &target)
                }
            }
        }
        if hasPatches { storage.header.hasPatches = true }
        self.init(storage)
    }
}
