import TorcProtocol
import TorcRedis

extension Context {
    /// What is under the key that this word is: a string, or nothing.
    func string(_ index: Int) throws(RedisFault) -> DraftEntry {
        let entry = try key(index)
        guard entry.kind != .collection else { throw .wrongType }
        return entry
    }

    /// Pads it with zeros to at least so many bytes.
    func editString(_ entry: DraftEntry, countMin: Int) throws(RedisFault) -> UnsafeMutableRawBufferPointer {
        guard countMin <= Limits.valueBytesMax else { throw .tooLong }
        if !entry.isThere { draft.note(.new, of: entry) }
        let before = entry.bytes.count
        let bytes = draft.edit(entry, as: .plain, count: max(before, countMin))
        bytes[before...].initializeMemory(as: UInt8.self, repeating: 0)
        return bytes
    }

    /// Its expiry stays.
    func setString(_ entry: DraftEntry, to bytes: Bytes) {
        if !entry.isThere { draft.note(.new, of: entry) }
        draft.edit(entry, as: .plain, count: bytes.count).copyMemory(from: bytes)
    }
}
