import TorcBase
import TorcModel
import TorcRequests

/// A transaction while its commands are being queued.
package struct TransactionQueue: Equatable {
    private(set) var transaction: QueuedTransaction = QueuedTransaction()
    /// The database of the next command, which a queued SELECT changes.
    private(set) var database: Database
    private let layout: DatabaseLayout
    /// True if a command was refused, so that EXEC will be.
    var isBroken: Bool = false
    /// True if the user's ACL changed after MULTI.
    var hasOtherRights: Bool = false
    /// The size of all arguments.
    private(set) var bytes: Int = 0

    /// Bounds the memory of the queue, where each command counts `bytesPerCommand` beside its arguments.
    var bytesMax: Int = Limits.procedureBytesMax
    private static let bytesPerCommand: Int = 128
    private static let notAllowed: RedisFault = RedisFault("ERR Command not allowed inside a transaction")

    init(in database: Database, layout: DatabaseLayout) { (self.database, self.layout) = (database, layout) }

    var count: Int { transaction.items.count }

    mutating func add(_ command: RESPCommand, _ info: CommandInfo) throws(RedisFault) {
        bytes += command.size
        guard hasRoom(for: 0) else {
            transaction = QueuedTransaction()
            throw RedisFault("ERR a transaction may hold \(bytesMax) bytes at most")
        }
        let item: QueuedTransaction.Item = QueuedTransaction.Item(command: command, info: info, database: database)
        switch info.kind {
        case .data, .script: break
        case .session(.ping): guard command.count <= 2 else { throw .arity("ping") }
        case .session(.select): database = (try? layout.resolve(command.database(1))) ?? database
        case .session(.echo), .session(.time), .session(.unwatch), .session(.wait), .session(.command): break
        case .node(let kind) where item.runsInSlot || kind.isKnownAtOnce(command): break
        case .session, .node: throw Self.notAllowed
        }
        append(item)
    }

    /// As `add`, for a command on keys.
    mutating func appendIfRoom(_ command: RESPCommand, _ info: CommandInfo) -> Bool {
        let size: Int = command.size
        guard hasRoom(for: size) else { return false }
        bytes += size
        append(QueuedTransaction.Item(command: command, info: info, database: database))
        return true
    }

    private func hasRoom(for size: Int) -> Bool { bytes + size + count * Self.bytesPerCommand <= bytesMax }

    private mutating func append(_ item: QueuedTransaction.Item) {
        if count == 0 { transaction.items.reserveCapacity(8) }
        if item.info.replacesDatabases { transaction.replacesDatabases = true }
        transaction.items.append(item)
    }
}
