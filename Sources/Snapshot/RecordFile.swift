import TorcBase
import TorcConsole
import TorcModel

/// Records of slots in a temporary file. Each stays at the place that `add` has returned.
final class RecordFile {
    typealias Place = Range<Int>

    private static let bufferBytesMax: Int = 4 << 20
    private static let readAheadBytes: Int = 64 << 10

    private let spool: Spool
    /// The records that follow those in the spool.
    private var buffer: ByteWriter = ByteWriter()
    /// The part of the spool that was last read ahead, and where the latest read ended.
    private var window: (start: Int, bytes: [UInt8]) = (0, [])
    private var readEnd: Int = 0

    init(in folder: String? = nil) throws(CLIError) { spool = try Spool(in: folder) }

    var size: Int { spool.end + buffer.count }

    func clear() {
        (buffer, window) = (ByteWriter(), (0, []))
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
        var reader: ByteReader = ByteReader(try bytes(at: place))
        guard let slot: Slot = try? reader.read(), let name = try? reader.readBytes(max: Limits.nameBytesMax),
            let entry: Entry = try? reader.read()
        else { throw .refused("\(spool.file.name) has been changed by another program") }
        return StoredRecord(slot: slot, name: name, entry: entry)
    }

    /// Reads ahead when records are read in their order.
    private func bytes(at place: Place) throws(CLIError) -> [UInt8] {
        func part(of bytes: [UInt8], from start: Int) -> [UInt8] {
            Array(bytes[(place.lowerBound - start)..<(place.upperBound - start)])
        }
        guard place.lowerBound < spool.end else { return part(of: buffer.bytes, from: spool.end) }
        defer { readEnd = place.upperBound }
        if place.lowerBound < window.start || place.upperBound > window.start + window.bytes.count {
            guard place.lowerBound == readEnd, place.count < Self.readAheadBytes else { return try spool.read(place) }
            window = (readEnd, try spool.read(readEnd..<min(readEnd + Self.readAheadBytes, spool.end)))
        }
        return part(of: window.bytes, from: window.start)
    }
}

/// A key or a page, as a node stores it.
struct StoredRecord {
    let slot: Slot
    let name: [UInt8]
    let entry: Entry
}
