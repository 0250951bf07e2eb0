import TorcAdmin
import TorcModel
import TorcRequests

/// A request of the public protocol (docs/using/json.md).
package struct JSONRequest: Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        case operation(Operation)
        /// How the ring is; the answer carries a JSON text in its value. It has no key.
        case status
        /// Which node leads which slots, or who leads that of its key, where it has one; the answer carries a JSON text in its
        /// value.
        case slots
        /// An operator's command in words; the answer carries words in its value. It has no key.
        case administration(String)
        /// Of Redis. On the wire it has no key beside its words.
        indirect case command(RESPCommand)
        /// Logs the connection in; without a user, as the default one.
        indirect case auth(user: [UInt8]?, password: [UInt8])
    }

    package let kind: Kind
    /// 1 to `Limits.keyBytesMax` bytes of UTF-8; empty where there is none.
    package var key: [UInt8]
    package let consistency: Consistency
    /// Whose keys these are. Here they stand as the client wrote them, not as their slot names them.
    package var database: Database
    /// A scalar as the client wrote it, echoed byte for byte; nil where it sent none.
    package let id: [UInt8]?
    /// The client's own name for a write; nil where it gave none.
    package var name: RequestName?
    /// What the client has seen, where it wants reads at `one` not to go back behind that; nil: it did not say.
    package var seen: SeenVersions?
    /// The order that its connection is to keep from this request on; nil leaves that as it is.
    package var pipelineOrder: PipelineOrder?

    package init(
        kind: Kind, key: [UInt8] = [], consistency: Consistency = .quorum, id: [UInt8]? = nil,
        name: RequestName? = nil, seen: SeenVersions? = nil, database: Database = .zero
    ) {
        self.kind = kind
        self.key = key
        self.consistency = consistency
        self.id = id
        self.name = name
        self.seen = seen
        self.database = database
    }

    /// Of its key.
    package var slot: Slot { database.slot(of: key) }

    /// `seen`, as the slot of the request is to be asked with it.
    package var seenInSlot: SeenVersions? {
        guard var seen, let hashSlot else { return seen }
        seen.see(seen.floor(of: hashSlot), in: slot)
        return seen
    }

    /// The slot that the key hashes to, if database 0 is in one slot. `TorcClient` reads before it knows the layout, so it keeps what
    /// it has seen under this slot in either one.
    var hashSlot: Slot? { database == .zeroInOneSlot ? Slot(key: key) : nil }

    /// Whether it is an operator's command that may change the ring, and no question.
    package var isOrder: Bool {
        guard case .administration(let text) = kind else { return false }
        // An unknown command with arguments may be a write of a later release.
        return (try? AdminOperation.read(text)).map { $0.effect == .write } ?? text.contains(" ")
    }

    package init(_ operation: AdminOperation) { self.init(kind: .administration(operation.command)) }
}
