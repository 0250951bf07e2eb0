import TorcBase
import TorcModel

/// Maps the mark in a SCAN cursor to the key at which its page ended.
///
/// Scans go in key order, but a cursor has only 39 bits for the key, so it carries a hash: the mark. A mark that is not cached is
/// searched for in the slot. If its key is gone, the scan of that slot restarts.
///
/// Invariants: a mark stands for one key of its slot at a time. The cache holds at most 2 × `keptMax` + `passedMax` cursors.
/// Unused cursors are kept longest, since only a client that missed a reply returns to a used one.
package final class CursorCache {
    private struct Name: Hashable {
        let slot: Slot
        let mark: KeyMark
    }

    private struct Cursor {
        let key: [UInt8]
        /// Identifies the cursor's latest queue item. Its earlier items are stale.
        var serial: UInt64
    }

    private let keptMax: Int
    private let passedMax: Int
    private var cursors: [Name: Cursor] = [:]
    private var kept = Deque<(name: Name, serial: UInt64)>()
    private var passed = Deque<(name: Name, serial: UInt64)>()
    private var lastSerial: UInt64 = 0

    package init(keptMax: Int = 8_192, passedMax: Int = 4_096) {
        self.keptMax = keptMax
        self.passedMax = passedMax
    }

    /// Records that a page ends with `key`.
    /// - Returns: false if the mark already stands for another key. The page must then end elsewhere.
    package func keep(_ key: [UInt8], in slot: Slot) -> Bool {
        let name = Name(slot: slot, mark: KeyMark(of: key))
        if let cursor = cursors[name], cursor.key != key { return false }
        lastSerial += 1
        cursors[name] = Cursor(key: key, serial: lastSerial)
        kept.append((name, lastSerial))
        if kept.count == 2 * keptMax { compact() }
        return true
    }

    /// Drops the items of cursors that have been used, and then the oldest ones.
    private func compact() {
        for _ in 0..<kept.count {
            if let item = kept.popFirst(), isLatest(item) { kept.append(item) }
        }
        while kept.count > keptMax { forget(kept.popFirst()) }
    }

    private func isLatest(_ item: (name: Name, serial: UInt64)) -> Bool { cursors[item.name]?.serial == item.serial }

    package func key(of mark: KeyMark, in slot: Slot) -> [UInt8]? { cursors[Name(slot: slot, mark: mark)]?.key }

    /// Records that a scan has resumed after `key`.
    package func pass(_ key: [UInt8], in slot: Slot) {
        let name = Name(slot: slot, mark: KeyMark(of: key))
        guard let cursor = cursors[name], cursor.key == key else { return }
        lastSerial += 1
        cursors[name]?.serial = lastSerial
        passed.append((name, lastSerial))
        while passed.count > passedMax { forget(passed.popFirst()) }
    }

    private func forget(_ item: (name: Name, serial: UInt64)?) {
        if let item, isLatest(item) { cursors[item.name] = nil }
    }
}
