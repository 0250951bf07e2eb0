import Glibc
import TorcCommands
import TorcEngine
import TorcModel
import TorcProtocol
import TorcRDB
import TorcRedis
import TorcRequests

/// Runs a node's command handlers in this process. The caller keeps the entries of the keys, and the engine their pages.
///
/// Invariant: nothing expires, as in a Redis that is loading: a later command may renew a key, or count on its old value. So commands
/// run at time 0. Those that need the real time see past expiries moved far into the future.
final class ReplayEngine {
    /// Any database but 0 has all its keys in one slot.
    private static let database: Database = Database(number: 1)
    private static let slot: Slot = database.slot(of: [])
    private static let postponement: UInt64 = 1 << 61

    private let now: UInt64 = UInt64(clamping: time(nil)) * 1_000
    private var pages: [CollectionID: [[UInt8]: Entry]] = [:]
    private var writeCount: UInt64 = 0
    private var readKey: ([UInt8]) -> Entry? = { _ in nil }
    private lazy var commands: Context = makeContext()
    /// A command that reads a key of the base file needs a second write set to convert it.
    private lazy var conversions: Context = makeContext()

    /// The changes take effect with `commit`.
    func run(_ command: LoggedCommand, _ handler: Handler, reading read: @escaping ([UInt8]) -> Entry?) throws(RedisFault) {
        readKey = read
        defer { readKey = { _ in nil } }
        begin(commands, at: command.needsClock ? now : 0)
        commands.reply = RESPWriter(.two)
        var fault: RedisFault?
        RESPCommand(command.arguments).withWords { arguments in
            commands.words = arguments
            do throws(RedisFault) { try handler(commands) } catch { fault = error }
        }
        if let fault { throw fault }
    }

    /// - Parameter write: gets each key that the latest command has changed, with nil if it was deleted.
    func commit(_ write: ([UInt8], Entry?) -> Void) {
        let draft: Draft = commands.draft
        savePages(of: draft)
        draft.forEachChanged { entry in
            guard Space(of: entry.name, in: Self.slot) == .database else { return }
            var changed: Entry? = draft.copy(of: entry)
            if let expiry = changed?.expiry?.milliseconds, expiry &- Self.postponement <= draft.now.milliseconds {
                changed = changed?.expiring(at: expiry - Self.postponement)
            }
            write(Array(entry.name.dropFirst(Space.prefixBytes)), changed)
        }
    }

    /// Frees the pages of a key's old value, unless its new value has them.
    func release(_ old: Entry, replacedBy new: Entry?) {
        if let id = old.content.head?.id, id != new?.content.head?.id { pages[id] = nil }
    }

    func store(_ value: RDBValue, expiry: UInt64?) throws(RedisFault) -> Entry {
        let entry: DraftEntry = beginConversion()
        conversions.draft.remove(entry)
        try conversions.create(value, at: entry)
        savePages(of: conversions.draft)
        guard let stored = conversions.draft.copy(of: entry) else { throw .noSuchKey }
        return expiry.map { stored.expiring(at: max($0, 1)) } ?? stored
    }

    func load(_ stored: Entry) throws(RedisFault) -> RDBValue {
        let entry: DraftEntry = beginConversion()
        conversions.draft.put(stored.content, expiry: nil, at: entry)
        return try conversions.load(entry)
    }

    private func beginConversion() -> DraftEntry {
        begin(conversions, at: 0)
        return Self.database.name(of: []).withUnsafeBytes(conversions.draft.unread)
    }

    private func begin(_ context: Context, at time: UInt64) {
        writeCount += 1
        context.draft.begin(Version(rawValue: writeCount), in: Self.slot, at: Timestamp(milliseconds: time))
    }

    private func makeContext() -> Context {
        let context: Context = Context(on: Draft { [unowned self] entry, draft in fill(entry, of: draft) })
        // A node's bounds on one command's time and memory do not apply here.
        (context.database, context.stepsPerLook) = (Self.database, .max)
        return context
    }

    private func fill(_ entry: DraftEntry, of draft: Draft) {
        if let id = Self.owner(ofPage: entry) {
            if let page = pages[id]?[Array(entry.name)] { draft.fill(entry, with: page) }
        } else if let found = readKey(Array(entry.name.dropFirst(Space.prefixBytes))) {
            guard let expiry = found.expiry, expiry <= draft.now else { return draft.fill(entry, with: found) }
            draft.fill(entry, with: found.expiring(at: expiry.milliseconds + Self.postponement))
        }
    }

    private func savePages(of draft: Draft) {
        draft.forEachChanged { entry in
            if let id = Self.owner(ofPage: entry) { pages[id, default: [:]][Array(entry.name)] = draft.copy(of: entry) }
        }
    }

    private static func owner(ofPage entry: DraftEntry) -> CollectionID? {
        Space(of: entry.name, in: slot) == .pages ? CollectionID(ofName: entry.name) : nil
    }
}

extension Entry {
    fileprivate func expiring(at time: UInt64) -> Entry {
        Entry(content, version: version, timestamp: timestamp, expiry: Timestamp(milliseconds: time))
    }
}
