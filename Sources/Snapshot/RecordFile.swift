import TorcBase
import TorcConsole
import TorcModel

/// Records of slots in a temporary file. Each stays at the place that `add` has returned.
final class RecordFile {
    typealias Place = Range<Int>

    private static let bufferBytesMax: Int = 4 << 20

    private let spool: Spool
    /// The records that follow those in the spool.
    private var buffer: ByteWriter = ByteWriter()

    init(in folder: String? = nil) throws(CLIError) { spool = try Spool(in: folder) }

    var size: Int { spool.end + buffer.count }

    func clear() {
        buffer = ByteWriter()
        spool.skip(spool.count)
    }

    /// A failure is thrown by the next `check` or `read`.
    func add(_ name: [UInt8], _ entry: Entry, in slot: Slot) -> Place {
        if buffer.count >= Self.bufferBytesMax { exchange(&buffer, with: ByteWriter()).bytes.withUnsafeBytes(spool.append) }
        let start: Int = size
        buffer.write(slot)
        buffer.write(name)
        buffer.write(entry)
        return start..<size
    }

    func check() throws(CLIError) { try spool.check() }

    func read(_ place: Place) throws(CLIError) -> StoredRecord {
        try check()
        let start: Int = place.lowerBound - spool.end
        var reader: ByteReader = ByteReader(start < 0 ? try spool.read(place) : Array(buffer.bytes[start..<start + place.count]))
        guard let slot: Slot = try? reader.read(), let name = try? reader.readBytes(max: Limits.nameBytesMax),
            let entry: Entry = try? reader.read()
        else { throw .refused("\(spool.file.name) has been changed by another program") }
        return StoredRecord(slot: slot, name: name, entry: entry)
    }
}

/// A key or a page, as a node stores it.
struct StoredRecord {
    let slot: Slot
    let name: [UInt8]
    let entry: Entry
}
