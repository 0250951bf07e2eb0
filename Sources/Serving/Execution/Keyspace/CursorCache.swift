import TorcBase
import TorcModel

/// Where walks over the keys of slots have stopped: which key the mark in a cursor stands for.
///
/// Tables and disks have their entries in key order, and a key has no place in 39 bits: so who ended a page knows it by the
/// mark. What is forgotten here is searched in the slot, and where its key is no more the slot begins anew.
///
/// Invariants: a mark stands for one key of its slot at a time; there are no more places than twice `keptMax` and `passedMax`
/// together. What nobody has gone on from yet is kept longest: to a place that was passed only who missed the answer comes back.
package final class CursorCache {
    private struct Name: Hashable {
        let slot: Slot
        let mark: KeyMark
    }

    private struct Place {
        let key: [UInt8]
        /// Names its latest row in a queue; the others do not count.
        var row: UInt64
    }

    private let keptMax: Int
    private let passedMax: Int
    private var places: [Name: Place] = [:]
    private var kept = Deque<(name: Name, row: UInt64)>()
    private var passed = Deque<(name: Name, row: UInt64)>()
    private var rows: UInt64 = 0

    package init(keptMax: Int = 8_192, passedMax: Int = 4_096) {
        self.keptMax = keptMax
        self.passedMax = passedMax
    }

    /// A page ends with `key`.
    /// - Returns: whether its mark stands for it; else it does for another key, and the page is to end elsewhere.
    package func keep(_ key: [UInt8], in slot: Slot) -> Bool {
        let name = Name(slot: slot, mark: KeyMark(of: key))
        if let place = places[name], place.key != key { return false }
        rows += 1
        places[name] = Place(key: key, row: rows)
        kept.append((name, rows))
        if kept.count == 2 * keptMax { tidy() }
        return true
    }

    /// Rows of places that were passed meanwhile stand among the others.
    private func tidy() {
        for _ in 0..<kept.count {
            if let item = kept.popFirst(), isLatest(item) { kept.append(item) }
        }
        while kept.count > keptMax { forget(kept.popFirst()) }
    }

    private func isLatest(_ item: (name: Name, row: UInt64)) -> Bool { places[item.name]?.row == item.row }

    package func key(of mark: KeyMark, in slot: Slot) -> [UInt8]? { places[Name(slot: slot, mark: mark)]?.key }

    /// Somebody goes on behind `key`.
    package func pass(_ key: [UInt8], in slot: Slot) {
        let name = Name(slot: slot, mark: KeyMark(of: key))
        guard let place = places[name], place.key == key else { return }
        rows += 1
        places[name]?.row = rows
        passed.append((name, rows))
        while passed.count > passedMax { forget(passed.popFirst()) }
    }

    private func forget(_ item: (name: Name, row: UInt64)?) {
        if let item, isLatest(item) { places[item.name] = nil }
    }
}

extension KeyMark {
    package init(of key: [UInt8]) { self.init(hash: XXH3.hash(key)) }
    init(of key: UnsafeRawBufferPointer) { self.init(hash: XXH3.hash(key)) }
}
