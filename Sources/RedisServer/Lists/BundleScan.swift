import TorcBase
import TorcProtocol
import TorcRedis
import TorcRequests

/// Looks ahead in a connection's input for commands and whole transactions that can go as one bundle. It consumes nothing.
struct BundleScan {
    /// So many commands on one slot are better sent as they are.
    private static let sameSlotMax: Int = 128
    private static let commandsMax: Int = 4_096
    private static let bytesMax: Int = 256 << 10

    private(set) var bundle: CommandBundle = CommandBundle()
    /// For each MULTI … EXEC, which of the bundle's replies belong to it.
    private(set) var transactions: [Range<Int>] = []
    /// The index in the command table of everything that was read.
    private(set) var places: [Int] = []
    private(set) var size: Int = 0
    /// Empty unless the connection's reads are tracked.
    private(set) var keysToTrack: [[UInt8]] = []
    /// The commands outside of transactions, and the transactions.
    private(set) var unitCount: Int = 0
    /// Where the MULTI that has no EXEC yet began.
    private var open: (savepoint: CommandBundle.Savepoint, size: Int, placeCount: Int, firstReply: Int)?
    private unowned(unsafe) let conversation: RedisConversation
    private let shards: CommandBundle.ShardMap?

    /// Nil if the input is better taken up in the usual way.
    init?(of conversation: RedisConversation, unitsMax: Int) {
        // A client that skips its own invalidations has to learn every slot that it has changed.
        (self.conversation, shards) = (
            conversation, conversation.session.commitsAlone ? nil : conversation.redis.ring?.shard(of:)
        )
        places.reserveCapacity(16)
        while unitCount < unitsMax, size < Self.bytesMax, bundle.slots.count < Self.commandsMax,
            isWorthwhile || unitCount < Self.sameSlotMax, conversation.reader.showArguments(behind: size, { add($0, $1) })
        {}
        if let open {
            bundle.rollBack(to: open.savepoint)
            places.removeLast(places.count - open.placeCount)
            size = open.size
        }
        guard unitCount > 1, isWorthwhile else { return nil }
        bundle.anchorAtLastWrite()
    }

    /// Plain commands on one slot keep their order without a bundle.
    private var isWorthwhile: Bool { bundle.spansSlots || !transactions.isEmpty || !bundle.commands.scripts.isEmpty }

    private mutating func add(_ arguments: CommandBundle.Arguments, _ resp: UnsafeRawBufferPointer) -> Bool {
        guard let info = CommandTable.find(arguments[0]), info.accepts(count: arguments.count),
            conversation.isAllowed(arguments, info)
        else { return false }
        switch (info.kind, open) {
        case (.session(.multi), nil) where conversation.session.watched.isEmpty:
            open = (bundle.savepoint, size, places.count, bundle.replyCount)
        case (.session(.exec), let block?) where bundle.replyCount > block.firstReply:
            transactions.append(block.firstReply..<bundle.replyCount)
            open = nil
        default:
            let (script, flags): (Script?, CommandView.Flags) = (script(of: arguments, info), conversation.session.commandFlags)
            guard bundle.append(arguments, resp: resp, info, script, in: .zero, flags, shards: shards) else { return false }
            if flags.contains(.reportsReads) { info.appendKeysRead(by: arguments, to: &keysToTrack) }
        }
        if open == nil { unitCount += 1 }
        places.append(info.place)
        size += resp.count
        return true
    }

    /// A script's commands are checked where it runs, by an ACL that travels only with a procedure.
    private func script(of arguments: CommandBundle.Arguments, _ info: CommandInfo) -> Script? {
        guard case .script = info.kind, conversation.session.rights == nil, !conversation.session.commitsAlone else { return nil }
        return conversation.provenScript(named: arguments[1], info)
    }

    /// - Parameter next: writes the reply of the next command in the bundle.
    /// - Parameter failure: replaces the reply of each EXEC.
    func writeReplies(to writer: inout RESPWriter, failure: RedisFault?, next: (inout RESPWriter) -> Void) {
        var index: Int = 0
        for transaction in transactions {
            for _ in index..<transaction.lowerBound { next(&writer) }
            writer.ok()
            for _ in transaction { writer.simple("QUEUED") }
            if let failure {
                writer.refuse(failure)
            } else {
                writer.array(transaction.count)
                for _ in transaction { next(&writer) }
            }
            index = transaction.upperBound
        }
        for _ in index..<bundle.replyCount { next(&writer) }
    }
}
