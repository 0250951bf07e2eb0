import TorcBase
import TorcCommands
import TorcConsole
import TorcEngine
import TorcModel
import TorcRDB
import TorcRedis

/// Collects the pieces of one slot, and turns its keys into DUMP payloads. A slot may hold a whole database, so the entries of a large
/// one go to a temporary file, and only their places stay in memory.
package final class SlotImage {
    private typealias Places = [SIMD2<Int>: Range<Int>]

    private static let bufferBytesMax: Int = 4 << 20

    package private(set) var slot: Slot?
    private let spool: Spool
    /// The entries that follow those in the spool.
    private var buffer: ByteWriter = ByteWriter()
    private var keys: Places = [:]
    private var pages: Places = [:]
    /// A draft cannot throw when it reads.
    private var failure: CLIError?
    /// Nil unless `stream` is trying a key, for which no page is read.
    private var needsPages: Bool?
    private lazy var context: Context = makeContext()

    package init(in folder: String? = nil) throws(CLIError) { spool = try Spool(in: folder) }

    package func clear() {
        (slot, keys, pages) = (nil, [:], [:])
        buffer = ByteWriter()
        spool.skip(spool.count)
    }

    /// - Precondition: the piece is a first page, or one of the same slot.
    package func apply(_ piece: SlotPiece) { apply(piece) { _, _ throws(Never) in false } }

    /// For the pages of one cut, which override nothing. A key that needs no page goes to `body` at once, and takes no memory.
    func stream(
        _ page: SlotPiece, at time: Timestamp, where isWanted: (Database) -> Bool,
        _ body: (DumpedKey, Database) throws(CLIError) -> Void
    ) throws(CLIError) {
        try apply(page) { name, entry throws(CLIError) in
            guard let database = Database(of: name, in: page.slot) else { return false }
            guard !entry.isExpired(at: time), isWanted(database) else { return true }
            needsPages = false
            defer { needsPages = nil }
            guard let value = value(of: entry, named: name, in: page.slot, at: time), needsPages == false else { return false }
            try body(
                DumpedKey(name: database.key(of: name), payload: DumpPayload.encode(value), expiry: entry.expiry?.milliseconds),
                database)
            return true
        }
    }

    private func apply<Failure>(_ piece: SlotPiece, except isTaken: ([UInt8], Entry) throws(Failure) -> Bool) throws(Failure) {
        if piece.kind.isFirst { clear() }
        slot = piece.slot
        for name in piece.removed { setPlace(nil, of: name, in: piece.slot) }
        for item in piece.entries.entries where try !isTaken(item.key, item.entry) {
            let start: Int = spool.end + buffer.bytes.count
            buffer.write(item.key)
            buffer.write(item.entry)
            setPlace(start..<spool.end + buffer.bytes.count, of: item.key, in: piece.slot)
        }
        guard buffer.bytes.count >= Self.bufferBytesMax else { return }
        buffer.bytes.withUnsafeBytes(spool.append)
        buffer = ByteWriter()
    }

    private func setPlace(_ place: Range<Int>?, of name: [UInt8], in slot: Slot) {
        if Database(of: name, in: slot) != nil {
            keys[Self.fingerprint(of: name)] = place
        } else if Space(of: name, in: slot) == .pages {
            pages[Self.fingerprint(of: name)] = place
        }
    }

    private static func fingerprint(of name: [UInt8]) -> SIMD2<Int> { KeyName(0, name).fingerprint }

    /// Leaves out the keys that have expired by `time`.
    package func forEachKey(
        at time: Timestamp, where isWanted: (Database) -> Bool, _ body: (DumpedKey, Database) throws(CLIError) -> Void
    )
        throws(CLIError)
    {
        try spool.check()
        guard let slot else { return }
        for place in keys.values.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            let (name, entry): ([UInt8], Entry) = try read(place)
            guard !entry.isExpired(at: time), let database = Database(of: name, in: slot), isWanted(database) else { continue }
            let key: [UInt8] = database.key(of: name)
            let value: RDBValue? = value(of: entry, named: name, in: slot, at: time)
            if let failure { throw failure }
            guard let value else {
                throw .refused("\(KeyName(Int(database.number), key)) cannot be exported: \(OperationFault.damaged.message)")
            }
            try body(DumpedKey(name: key, payload: DumpPayload.encode(value), expiry: entry.expiry?.milliseconds), database)
        }
    }

    private func value(of entry: Entry, named name: [UInt8], in slot: Slot, at time: Timestamp) -> RDBValue? {
        context.draft.begin(.zero, in: slot, at: time)
        defer { context.draft.end() }
        let key: DraftEntry = context.draft.unread(name, in: slot)
        context.draft.fill(key, with: entry)
        return try? context.load(key)
    }

    private func makeContext() -> Context {
        let context: Context = Context(on: Draft { [unowned self] page, draft in fill(page, of: draft) })
        // A node's bounds on one command's time and memory do not apply here.
        context.stepsPerLook = .max
        return context
    }

    private func fill(_ page: DraftEntry, of draft: Draft) {
        guard needsPages == nil else { return needsPages = true }
        guard let place = pages[Self.fingerprint(of: Array(page.name))] else { return }
        do throws(CLIError) { draft.fill(page, with: try read(place).entry) } catch { failure = error }
    }

    private func read(_ place: Range<Int>) throws(CLIError) -> (name: [UInt8], entry: Entry) {
        let start: Int = place.lowerBound - spool.end
        var reader: ByteReader = ByteReader(start < 0 ? try spool.read(place) : Array(buffer.bytes[start..<start + place.count]))
        guard let name = try? reader.readBytes(max: Limits.nameBytesMax), let entry: Entry = try? reader.read() else {
            throw .refused("\(spool.file.name) has been changed by another program")
        }
        return (name, entry)
    }
}
