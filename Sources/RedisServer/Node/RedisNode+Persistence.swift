import TorcProtocol
import TorcRedis
import TorcRequests

/// SAVE, BGSAVE, LASTSAVE and WAITAOF. They fail on a node that cannot keep what their reply would promise.
extension RedisNode {
    var isOnDisk: Bool { parameter("appendonly") == "yes" }
    private var syncsEveryWrite: Bool { isOnDisk && parameter("appendfsync") == "always" }

    var dataFolder: String? { isOnDisk ? parameter("dir") : nil }
    var lastSaveSeconds: UInt64 { saves.lastSuccess ?? startSeconds }

    /// A job, so that the file has the earlier writes of a pipeline.
    func takeSave(_ kind: NodeCommand, _ command: RESPCommand) throws(RedisFault) -> ClosureJob {
        guard command.count == 1 || command.count == 2 && command.slice(1).means("schedule") else { throw .syntax }
        guard kind == .backgroundSave else { return ClosureJob { [self] in save(for: $0) } }
        return ClosureJob({ [self] in $0.finish(saveInBackground) }, inTransaction: saveInBackground)
    }

    private func save(for conversation: RedisConversation) {
        do throws(RedisFault) {
            try saves.begin(at: self) { [weak conversation] failure in
                conversation?.finish { if let failure { $0.refuse(failure) } else { $0.ok() } }
            }
        } catch {
            conversation.fail(error)
        }
    }

    private func saveInBackground(_ writer: inout RESPWriter) {
        do throws(RedisFault) {
            try saves.begin(at: self)
            writer.simple("Background saving started")
        } catch {
            writer.refuse(error)
        }
    }

    func takeSyncWait(
        _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Taken {
        guard !conversation.session.isOfReplica else { throw RedisFault("ERR WAITAOF cannot be used with replica instances.") }
        let wait: SyncWait = try checkedSyncWait(command)
        guard syncsEveryWrite else {
            Self.write(isSynced: false, replicas: 0, &writer)
            return .answered
        }
        // Earlier writes of a pipeline must be answered before it is known whether they are durable.
        return .job(
            ClosureJob { [self] conversation in
                conversation.end { awaitSync(wait, of: conversation) }
            })
    }

    /// WAITAOF in a transaction, which asks no other node.
    func writeSyncState(_ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter) throws(RedisFault)
    {
        _ = try checkedSyncWait(command)
        Self.write(isSynced: syncsEveryWrite && conversation.hasOnlyDurableWrites, replicas: 0, &writer)
    }

    /// A primary counts replicas only for a write that it has synced or committed, so one replica proves the local count too.
    private func awaitSync(_ wait: SyncWait, of conversation: RedisConversation) {
        let isDurable: Bool = conversation.hasOnlyDurableWrites
        let hasReplicas: Bool = ring.map { min($0.replicas, $0.nodes.count) > 1 } ?? false
        let wanted: Int64 = max(wait.replicas, wait.wantsLocal && !isDurable && hasReplicas ? 1 : 0)
        conversation.schedule(
            WaitJob(wanted, wait.patience) { [unowned conversation] replicas in
                conversation.say { Self.write(isSynced: isDurable || replicas > 0, replicas: replicas, &$0) }
            })
    }

    private func checkedSyncWait(_ command: RESPCommand) throws(RedisFault) -> SyncWait {
        let wait: SyncWait = try SyncWait(command)
        if wait.wantsLocal, !isOnDisk {
            throw RedisFault("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.")
        }
        guard syncsEveryWrite || !wait.wantsLocal && wait.replicas == 0 else {
            throw RedisFault("ERR WAITAOF needs nodes on disk with -fsync always; WAIT counts the copies of a write")
        }
        return wait
    }

    private static func write(isSynced: Bool, replicas: Int64, _ writer: inout RESPWriter) {
        writer.array(2)
        writer.integer(isSynced ? 1 : 0)
        writer.integer(replicas)
    }
}

extension RedisConversation {
    /// False if an async database may have answered a write before it was durable.
    fileprivate var hasOnlyDurableWrites: Bool { ownEarlyWrites == nil }
}
