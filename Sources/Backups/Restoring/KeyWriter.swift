import TorcBase
import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol
import TorcRingAccess

/// Writes keys to a ring, many at a time (`POST /cluster/entries`).
///
/// Invariant: no key is written twice. So what nobody said the fate of is simply sent again.
package final class KeyWriter: PageSink {
    private static let batchBytes: Int = 512 << 10
    /// A request of pages may have no more. It suits keys too: a leader may take all open requests in one turn, which must stay short.
    private static let batchEntriesMax: Int = HTTPPagesRequest.countMax

    private let ring: RingLine
    private let posts: ParallelPosts
    /// The body of the next request, in the form of an `EntryRun` whose count is not filled in yet.
    private var next: ByteWriter = ByteWriter()
    private var count: Int = 0
    /// Whose names those in `next` are; nil: they are keys of database 0, which say themselves where they belong.
    private var slot: Slot?
    /// Whether they are of collections with pages.
    private var areParts = false

    package init(_ place: RingPlace) { (ring, posts) = (place.connect(), ParallelPosts(connect: place.connect)) }

    /// Where the ring keeps database 0.
    package func layout() throws(CLIError) -> DatabaseLayout {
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
    package func anyKey(in database: Database) throws(CLIError) -> String? {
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

    package func add(_ item: KeyedEntry, in slot: Slot) throws(CLIError) {
        try Self.checkKind(of: item, in: slot)
        try append(item, in: Space(of: item.key, in: slot) == nil ? nil : slot, isPart: false)
    }

    package func addPart(_ item: KeyedEntry, in slot: Slot) throws(CLIError) { try append(item, in: slot, isPart: true) }

    /// What a lost answer had reserved runs out by itself.
    package func reserve(_ count: Int, in slot: Slot) throws(CLIError) -> [CollectionID] {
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
        if slot != self.slot || isPart != areParts || count >= Self.batchEntriesMax { try flush() }
        (self.slot, areParts) = (slot, isPart)
        // A request has room for any entry, but not for more than that.
        if count > 0, next.count + item.key.count + item.entry.value.count > Self.batchBytes { try flush() }
        if count == 0 { next.write(UInt32(0)) }
        next.write(item)
        count += 1
    }

    /// All is written.
    package func finish() throws(CLIError) {
        try flush()
        try posts.finish()
    }

    private func flush() throws(CLIError) {
        guard count > 0 else { return }
        var body: [UInt8] = next.bytes
        next = ByteWriter(reserving: min(body.count, Self.batchBytes) / 8 * 9)
        body.withUnsafeMutableBytes { $0.storeBytes(of: UInt32(count).littleEndian, as: UInt32.self) }
        let path = areParts ? HTTPPagesRequest.path : HTTPNodeRequest.entriesPath
        count = 0
        try posts.post(body, to: path + (slot.map { "?slot=\($0.index)" } ?? ""))
    }
}
