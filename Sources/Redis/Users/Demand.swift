import TorcAdmin
import TorcModel
import TorcProtocol
import TorcRequests

/// A right that a request of JSON or HTTP needs. Rules know commands of Redis only, so it is that to the command of the same meaning.
///
/// The switches here have no default: a new kind of request does not compile before it says what it needs.
package enum Demand: Equatable, Sendable {
    /// Any user has it.
    case login
    case command(RESPCommand)
    case backup, restoration
    /// Writing any key of a standby, where the commands that write are denied to all.
    case mirroring

    static let status = Demand("cluster", Array("info".utf8))
    static let administration = Demand("config", Array("set".utf8))

    /// Who may SELECT only some databases may not SELECT without naming one.
    /// What SYNC needs beside its own permission.
    package static let ofSnapshot: [Demand] = [.backup, Demand("select")]
    private static let ofAllDatabases = [Demand("select"), Demand("scan"), status]

    package init(_ name: String, _ words: [UInt8]...) { self = .command(RESPCommand([Array(name.utf8)] + words)) }

    package static func all(of request: JSONRequest) -> [Demand] {
        switch request.kind {
        case .auth: []
        case .slots: [.login]
        case .status: [.status]
        case .administration(let text): [isQuestion(text) ? .status : .administration]
        case .command(let words): all(in: request.database) + [.command(words)]
        case .operation(let operation): all(in: request.database) + all(of: operation, on: request.key)
        }
    }

    package static func all(of request: HTTPRequest) -> [Demand] {
        switch request.kind {
        case .options, .help, .board: []
        case .login: [.login]
        case .key(let request): all(in: request.database) + all(of: request)
        case .keys(let page): all(in: page.database) + [Demand("scan")]
        case .command(let request): all(in: request.database) + [.command(request.words)]
        // What reads its elements is checked once the type is known.
        case .collection(let page): all(in: page.database) + [Demand("type", page.key)]
        case .node(let request): all(of: request)
        }
    }

    /// A PUT is a batch whose first write only finds out whether the key is new.
    private static func all(of request: HTTPKeyRequest) -> [Demand] {
        guard case .batch(let items) = request.operation else { return all(of: request.operation, on: request.key) }
        return all(of: .batch(items.filter(\.isRequired)), on: request.key)
    }

    private static func all(of request: HTTPNodeRequest) -> [Demand] {
        switch request {
        case .life, .health: []
        case .metrics: [Demand("info")]
        case .status, .ring, .events, .insight(.day), .insight(.hour): [.status]
        case .insight(.slowCommands): [.status, Demand("slowlog", Array("get".utf8))]
        case .insight(.hotKeys), .insight(.largestKeys): [.status, Demand("scan")]
        case .explain(let key, let database): all(in: database) + [.status, Demand("get", key)]
        case .slots, .cut, .note, .lineages: [.backup] + ofAllDatabases
        case .feed: [Demand("sync")] + ofSnapshot
        case .standby: [.administration, .mirroring] + ofSnapshot
        case .entries, .pages: [.restoration] + ofAllDatabases
        case .admin(.plan): [.administration]
        case .admin(let operation): [operation.effect == .status ? .status : .administration]
        }
    }

    package static func all(in database: Database) -> [Demand] {
        database.number == 0 ? [] : [Demand("select", Array("\(database.number)".utf8))]
    }

    private static func all(of operation: Operation, on key: [UInt8]) -> [Demand] {
        switch operation {
        case .get: [Demand("get", key)]
        case .write(let write): all(of: write, on: key)
        case .batch(let items): items.flatMap { all(of: $0.write, on: $0.key) }
        // Neither protocol has a form for these.
        case .query, .procedure, .lock, .crossSlot, .mirror: [.backup, .restoration]
        }
    }

    private static func all(of write: Write, on key: [UInt8]) -> [Demand] {
        let expiry = Demand(write.lifetime == .forever ? "persist" : "expire", key)
        let beside = write.lifetime == .kept ? [] : [expiry]
        let own: [Demand] =
            switch write.action {
            case .set: [Demand("set", key)]
            case .delete: [Demand("del", key)]
            case .keep: [expiry]
            case .read: [Demand("get", key)]
            case .add(let amount): [Demand(amount == 1 ? "incr" : "incrby", key)] + beside
            case .addDecimal: [Demand("incrbyfloat", key)] + beside
            case .append: [Demand("append", key)] + beside
            case .overwrite: [Demand("setrange", key)] + beside
            }
        // A conflict is answered with what is there.
        let showsValue = write.answersOld || write.condition != .any && write.condition != .present
        return showsValue ? own + [Demand("get", key)] : own
    }

    /// The client has no permission yet, so a long text is not parsed.
    private static func isQuestion(_ text: String) -> Bool {
        text.utf8.count <= 256 && (try? AdminOperation.read(text))?.effect == .status
    }
}
