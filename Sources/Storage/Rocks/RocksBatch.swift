import CTorcRocksDB
import TorcModel

/// Changes that RocksDB gets as one. Keys and values are copied.
///
/// Only a database without `RocksTuning.hasHint` may delete a range: RocksDB takes the hint under which records are inserted for
/// ranges as well, which are in another list.
final class RocksBatch {
    /// A buffer that has grown beyond this is given back.
    private static let bytesKept = 4 << 20

    private(set) var pointer = rocksdb_writebatch_create()
    /// Of keys and values.
    private(set) var bytes = 0
    /// Records of the family `data` that it deletes.
    private(set) var dataRemovals = 0
    /// Handles, by the raw value of their family.
    private let families: [OpaquePointer?]

    init(families: [OpaquePointer?]) { self.families = families }

    deinit { rocksdb_writebatch_destroy(pointer) }

    func removeAll() {
        defer { (bytes, dataRemovals) = (0, 0) }
        guard bytes > Self.bytesKept else { return rocksdb_writebatch_clear(pointer) }
        rocksdb_writebatch_destroy(pointer)
        pointer = rocksdb_writebatch_create()
    }

    /// - Parameter value: nil: the record is deleted.
    func add(_ family: RocksFamily, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) {
        let handle = families[family.rawValue]
        bytes += key.count + (value?.count ?? 0)
        if value == nil, family == .data { dataRemovals += 1 }
        guard let value else { return rocksdb_writebatch_delete_cf(pointer, handle, key.chars, key.count) }
        rocksdb_writebatch_put_cf(pointer, handle, key.chars, key.count, value.chars, value.count)
    }

    func deleteRange(_ family: RocksFamily, _ range: (from: [UInt8], to: [UInt8])) {
        range.from.withUnsafeBytes { from in
            range.to.withUnsafeBytes { to in
                rocksdb_writebatch_delete_range_cf(pointer, families[family.rawValue], from.chars, from.count, to.chars, to.count)
            }
        }
    }

    /// Adds edits to the slot's `RequestRecord`, if there are any.
    func merge(requests operand: UnsafeRawBufferPointer, of slot: Slot) {
        guard !operand.isEmpty else { return }
        bytes += operand.count
        StorageKey.requests(of: slot).withUnsafeBytes { key in
            rocksdb_writebatch_merge_cf(
                pointer, families[RocksFamily.meta.rawValue], key.chars, key.count, operand.chars, operand.count)
        }
    }

    func add(_ change: RocksChange) {
        switch change {
        case .put(let family, let key, let value):
            key.withUnsafeBytes { key in value.withUnsafeBytes { add(family, key, $0) } }
        case .delete(let family, let key): key.withUnsafeBytes { add(family, $0, nil) }
        }
    }
}

extension UnsafeRawBufferPointer {
    var chars: UnsafePointer<CChar>? { baseAddress?.assumingMemoryBound(to: CChar.self) }
}
