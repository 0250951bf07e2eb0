import TorcModel

/// Which keys of a slot's database are flushed and not yet removed, after each committed write. Its marker has to agree.
struct FlushedKeys {
    private var live: Set<[UInt8]> = []
    private var hidden: Set<[UInt8]> = []
    private var marker: FlushMarker?

    func contains(_ name: [UInt8]) -> Bool { hidden.contains(name) }

    /// - Returns: what is wrong after that write.
    mutating func follow(_ write: LogEntry, in slot: Slot) -> String? {
        let name: [UInt8] = FlushMarker.name(in: slot)
        if name.withUnsafeBytes({ write.changes($0, in: slot) }) {
            marker = write.entry(of: name, in: slot).flatMap(FlushMarker.init)
        }
        if marker?.version == write.version { (hidden, live) = (hidden.union(live), []) }
        write.forEachChange(in: slot) { key, new in
            guard Space(of: key, in: slot) == .database else { return }
            hidden.remove(key)
            if new == nil { live.remove(key) } else { live.insert(key) }
        }
        guard marker?.keys ?? 0 != hidden.count else { return nil }
        return "has \(hidden.count) flushed keys, and " + (marker.map { "its marker counts \($0.keys)" } ?? "no marker")
    }
}
