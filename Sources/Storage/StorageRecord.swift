import TorcModel
import TorcBase
import TorcStore

/// The values of records on disk: the forms that frames between nodes use as well.
enum StorageRecord {
    /// - Throws: when `bytes` are not exactly one `Value`.
    static func value<Value: WireFormat>(
        _ bytes: [UInt8], what: String, in path: String
    ) throws(StoreError) -> Value {
        do {
            var reader = ByteReader(bytes)
            let value: Value = try reader.read()
            guard reader.isAtEnd else { throw DecodeError.invalid("length") }
            return value
        } catch {
            throw damaged("\(what) (\(error))", in: path)
        }
    }

    static func damaged(_ what: String, in path: String) -> StoreError {
        StoreError(
            "damaged data in \(path): \(what); check the disk, then start with an empty data folder: "
                + "the ring has copies")
    }

    /// Decodes a record of the data family in place; nil if it is no entry.
    @inline(__always)
    static func entry(
        _ rawKey: UnsafeRawBufferPointer, _ record: UnsafeRawBufferPointer, in path: String
    ) throws(StoreError) -> (slot: Slot, view: EntryView)? {
        guard let slot = StorageKey.slot(of: rawKey) else { throw damaged("an entry under an unknown key", in: path) }
        guard StorageKey.isEntry(rawKey) else { return nil }
        let key: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: rawKey.dropFirst(StorageKey.dataPrefixBytes))
        guard key.count <= Limits.nameBytesMax, let view = EntryView(key: key, record: record) else {
            throw damaged("an entry of slot \(slot)", in: path)
        }
        return (slot, view)
    }
}
