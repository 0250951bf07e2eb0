import TorcModel

/// The access records of one slot, in open addressing with linear probing. It is separate from the store's table, so it covers
/// cold keys and costs nothing if no database evicts. A database's slot has 256 parts, so that no resize makes a turn long.
///
/// Invariant: a part does not grow beyond twice its share of the slot's keys. It drops its older half instead, which also clears
/// the records of keys that vanished without a removal.
final class AccessTable {
    private struct Part {
        private static let capacityMin: Int = 8

        /// The count is zero or a power of two. A free cell holds 0, and at least a quarter are free.
        private(set) var cells: [UInt64] = []
        private(set) var count: Int = 0

        var isFull: Bool { (count + 1) * 4 > cells.count * 3 }

        /// The hash depends on the capacity. Otherwise records that arrive in another table's order would form one long cluster.
        private func idealIndex(_ tag: UInt64) -> Int {
            let factor: UInt64 = 0x9E37_79B9_7F4A_7C15 &* UInt64(2 * cells.count + 1)
            return Int(truncatingIfNeeded: (tag &* factor) >> 32) & (cells.count - 1)
        }

        /// The cell of the tag, or the empty one that it would take.
        private func index(of tag: UInt64) -> Int {
            var index: Int = idealIndex(tag)
            while cells[index] != 0, AccessRecord(bits: cells[index]).tag != tag { index = (index + 1) & (cells.count - 1) }
            return index
        }

        func find(_ tag: UInt64) -> AccessRecord? {
            guard count > 0, case let bits = cells[index(of: tag)], bits != 0 else { return nil }
            return AccessRecord(bits: bits)
        }

        /// - Precondition: it is not full.
        mutating func put(_ record: AccessRecord) {
            let index: Int = index(of: record.tag)
            if cells[index] == 0 { count += 1 }
            cells[index] = record.bits
        }

        /// Moves later cells of the run back, so that no tombstone is needed.
        mutating func remove(_ tag: UInt64) {
            guard count > 0, case var hole = index(of: tag), cells[hole] != 0 else { return }
            let mask: Int = cells.count - 1
            var next: Int = (hole + 1) & mask
            while cells[next] != 0 {
                if (next - idealIndex(AccessRecord(bits: cells[next]).tag)) & mask >= (next - hole) & mask {
                    cells[hole] = cells[next]
                    hole = next
                }
                next = (next + 1) & mask
            }
            cells[hole] = 0
            count -= 1
            if cells.count > Self.capacityMin, count * 8 < cells.count { rebuild(with: records) }
        }

        var records: [AccessRecord] { cells.compactMap { $0 == 0 ? nil : AccessRecord(bits: $0) } }

        mutating func rebuild(with records: [AccessRecord]) {
            var capacity: Int = Self.capacityMin
            while capacity < records.count * 2 { capacity *= 2 }
            (cells, count) = (Array(repeating: 0, count: capacity), 0)
            for record in records { put(record) }
        }
    }

    private static let spareRecordsPerPart: Int = 32

    private var parts: [Part]

    init(of slot: Slot) { parts = Array(repeating: Part(), count: Database(in: slot) == nil ? 1 : 256) }

    var partCount: Int { parts.count }
    var count: Int { parts.reduce(0) { $0 + $1.count } }

    private func index(of part: UInt8) -> Int { Int(part) & (parts.count - 1) }

    subscript(id: AccessRecord.ID) -> AccessRecord? { parts[index(of: id.part)].find(id.tag) }

    func records(inPart part: Int) -> [AccessRecord] { parts[part].records }

    /// - Parameter keys: the slot's key count.
    func put(_ record: AccessRecord, inPart part: UInt8, keys: UInt64, at now: Timestamp) {
        let index: Int = index(of: part)
        if parts[index].isFull {
            var records: [AccessRecord] = parts[index].records
            if records.count > Int(clamping: keys) / parts.count * 2 + Self.spareRecordsPerPart {
                records.sort { $0.idleMilliseconds(at: now) < $1.idleMilliseconds(at: now) }
                records.removeLast(records.count / 2)
            }
            parts[index].rebuild(with: records)
        }
        parts[index].put(record)
    }

    func remove(_ id: AccessRecord.ID) { parts[index(of: id.part)].remove(id.tag) }
}
