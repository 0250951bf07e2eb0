import TorcModel

extension LogEntry {
    /// The entry that makes the changes of `draft`, at its version and time.
    package init(_ draft: Draft, request: RequestID, key: [UInt8], answer: BriefAnswer) {
        let packed: LogEntry? =
            draft.changesDigestedValue
            ? nil
            : LogEntry(packing: draft, version: draft.version, request: request, timestamp: draft.now, key: key, answer: answer)
        self =
            packed
            ?? LogEntry(
                version: draft.version, request: request, timestamp: draft.now, key: key, change: draft.change,
                brief: answer)
        guard draft.hasBases, let patches = DraftPatches(draft, whole: self),
            let patched = LogEntry(
                packing: patches, version: draft.version, request: request, timestamp: draft.now, key: key, answer: answer)
        else { return }
        log(as: patched)
    }
}

extension Draft: ChangeViews {
    package func forEachView(_ body: (ChangeView) -> Void) {
        forEachChanged { body(view(of: $0)) }
    }

    @inline(__always)
    func view(of entry: DraftEntry) -> ChangeView {
        var view: ChangeView = entry.view
        view.slot = entry.slot
        return view
    }

    /// Makes `entry` what a pending write has left under its name.
    /// - Returns: false if the write does not change it.
    package func fill(_ entry: DraftEntry, from pending: LogEntry) -> Bool {
        var isFound: Bool = false
        let isShown: Bool = pending.forEachView { change in
            guard change.isOf(entry.name, in: entry.slot) else { return true }
            isFound = true
            if let value = change.value {
                fill(
                    entry, copying: value, expiry: change.expiry, isCollection: change.isCollection, pending.version,
                    pending.timestamp)
            }
            return false
        }
        guard !isShown else { return isFound }
        guard let found = pending.entry(of: entry.name, in: entry.slot) else {
            return pending.changes(entry.name, in: entry.slot)
        }
        fill(entry, with: found)
        return true
    }

    /// The packed form has no room for a digest.
    fileprivate var changesDigestedValue: Bool {
        guard !shared.isEmpty else { return false }
        var isFound: Bool = false
        forEachChanged { entry in
            let index: Int = entry.cell.pointee.state.shared
            isFound = isFound || entry.isThere && index >= 0 && shared[index].digest != nil
        }
        return isFound
    }
}

extension DraftEntry {
    fileprivate var view: ChangeView {
        isThere ? ChangeView(key: name, value: bytes, expiry: expiry, isCollection: kind == .collection) : ChangeView(key: name)
    }
}
