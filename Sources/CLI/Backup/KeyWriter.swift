import TorcBase
import TorcClient
import TorcModel
import TorcProtocol

/// Writes keys to a ring, many at a time (`POST /cluster/entries`).
///
/// Invariant: no key is written twice. So what nobody said the fate of is simply sent again.
final class KeyWriter: PageSink {
    private typealias Request = (target: String, body: [UInt8])

    private static let batchBytes = 1 << 20
    /// So many are sent before the answer to the first one is read.
    private static let openMax = 4

    private let ring: RingLine
    private var next = EntryRun()
    /// Whose names those in `next` are; nil: they are keys of database 0, which say themselves where they belong.
    private var slot: Slot?
    /// Whether they are of collections with pages.
    private var areParts = false
    private var open: [Request] = []

    init(_ ring: RingLine) { self.ring = ring }

    /// Where the ring keeps database 0.
    func layout() throws(CLIError) -> DatabaseLayout {
        try ring.settings().hasSingleDatabaseZero ? .single : .sharded
    }

    /// Writes no entry, which needs the same permissions as writing any.
    func checkPermission() throws(CLIError) {
        var writer: ByteWriter = ByteWriter()
        writer.write(EntryRun())
        try ring.retrying { line throws(CLIError) in
            try line.ask("POST", HTTPNodeRequest.entriesPath, writer.bytes)
            _ = try line.readAnswer()
        }
    }

    /// Some key that the database has, as it is shown to people; nil: it has none.
    func anyKey(in database: Database) throws(CLIError) -> String? {
        var page = "limit=1"
        while true {
            let answer: JSONValue = try ring.retrying { line throws(CLIError) in
                try line.ask("GET", "/kv?database=\(database.number)&\(page)")
                guard let answer = try line.readAnswer().flatMap(JSONReader.read), case .array? = answer["keys"] else {
                    throw .unreachable("a server sent what is no list of keys")
                }
                return answer
            }
            if let key = answer["keys"]?.elements.first { return key.text }
            // All keys of this page had expired.
            guard case .string(let cursor)? = answer["cursor"] else { return nil }
            page = "cursor=\(cursor)"
        }
    }

    static func checkKind(of item: KeyedEntry, in slot: Slot) throws(CLIError) {
        guard item.pagesID(in: slot) != nil || slot.mayHold(item.key) else {
            throw .refused("slot \(slot) has an entry of a kind that this torc does not know: take a newer one")
        }
    }

    func add(_ item: KeyedEntry, in slot: Slot) throws(CLIError) {
        try Self.checkKind(of: item, in: slot)
        try append(item, in: Space(of: item.key, in: slot) == nil ? nil : slot, isPart: false)
    }

    func addPart(_ item: KeyedEntry, in slot: Slot) throws(CLIError) {
        if next.count >= HTTPPagesRequest.countMax { try flush() }
        try append(item, in: slot, isPart: true)
    }

    /// What a lost answer had reserved runs out by itself.
    func reserve(_ count: Int, in slot: Slot) throws(CLIError) -> [CollectionID] {
        try finish()
        return try ring.retrying { line throws(CLIError) in
            try line.ask("POST", "\(HTTPPagesRequest.idsPath)?slot=\(slot.index)&count=\(count)", [])
            guard let bytes = try line.readAnswer(), bytes.count == count * CollectionID.bytes else {
                throw .unreachable("a server sent what is no list of ids")
            }
            return (0..<count).map { CollectionID(at: Array(bytes[($0 * CollectionID.bytes)...].prefix(CollectionID.bytes))) }
        }
    }

    private func append(_ item: KeyedEntry, in slot: Slot?, isPart: Bool) throws(CLIError) {
        if slot != self.slot || isPart != areParts { try flush() }
        (self.slot, areParts) = (slot, isPart)
        // A request has room for any entry, but not for more than that.
        if !next.isEmpty, next.bytes.count + item.key.count + item.entry.value.count > Self.batchBytes { try flush() }
        next.append(item)
    }

    /// All is written.
    func finish() throws(CLIError) {
        try flush()
        while !open.isEmpty { try settle() }
    }

    private func flush() throws(CLIError) {
        guard !next.isEmpty else { return }
        while open.count >= Self.openMax { try settle() }
        var writer = ByteWriter(reserving: next.bytes.count + 4)
        writer.write(next)
        let path = areParts ? HTTPPagesRequest.path : HTTPNodeRequest.entriesPath
        let request = (path + (slot.map { "?slot=\($0.index)" } ?? ""), writer.bytes)
        open.append(request)
        next = EntryRun()
        do throws(CLIError) {
            try send(request)
        } catch {
            try sendAgain(after: error)
        }
    }

    private func send(_ request: Request) throws(CLIError) {
        try ring.current().ask("POST", request.target, request.body)
    }

    /// Reads the answer to the first that is under way.
    private func settle() throws(CLIError) {
        do throws(CLIError) {
            _ = try ring.current().readAnswer()
            ring.noteSuccess()
            open.removeFirst()
        } catch {
            try sendAgain(after: error)
        }
    }

    private func sendAgain(after error: CLIError) throws(CLIError) {
        var error = error
        while true {
            try ring.recover(from: error)
            do throws(CLIError) {
                for request in open { try send(request) }
                return
            } catch let again {
                error = again
            }
        }
    }
}
