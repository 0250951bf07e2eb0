import TorcModel
import TorcRequests

/// Commands that concern the node, or all keys of the ring.
package enum NodeCommand: Equatable, Sendable {
    case subscribe(Topic.Kind), unsubscribe(Topic.Kind), publish(Topic.Kind), pubSub, slowLog, monitor
    case client, cluster, config, info, role, latency, debug, acl
    case databaseSize, scan, keys, randomKey, flush, flushAll
    case script, function
    case save, backgroundSave, lastSave, waitForSync, module, memory, lolwut
    case sync, replicationOptions

    package var hasOthersBeneath: Bool {
        switch self {
        case .acl, .client, .cluster, .config, .latency, .debug, .script, .function, .pubSub, .slowLog, .module: true
        default: false
        }
    }

    /// Whether it is about all keys of one database: a procedure can do that where they are in one slot.
    package var isOfDatabase: Bool { [.databaseSize, .scan, .keys, .randomKey, .flush].contains(self) }

    /// Whether clients send it to set a connection up, or to check it.
    package var isSetup: Bool {
        switch self {
        case .subscribe, .unsubscribe, .monitor, .client, .cluster, .config, .info, .role, .script: true
        default: false
        }
    }

    /// Torc flushes in one way, whichever is asked for.
    package static func isFlush(_ command: RESPCommand, from index: Int = 1) -> Bool {
        command.count == index
            || command.count == index + 1 && (command.slice(index).means("async") || command.slice(index).means("sync"))
    }

    /// Whether it asks no slot, so that it can stand in a transaction.
    func isKnownAtOnce(_ command: RESPCommand) -> Bool {
        switch self {
        case .databaseSize, .scan, .keys, .randomKey, .flush, .flushAll, .script, .function: false
        case .cluster: !command.slice(1).means("countkeysinslot") && !command.slice(1).means("getkeysinslot")
        // The reply to EXEC could not leave out a part of itself, and its reads are tracked before it is written.
        case .client: !["reply", "tracking", "caching"].contains(command.slice(1).text.lowercased())
        case .acl: !command.slice(1).means("setuser") && !command.slice(1).means("deluser")
        case .subscribe, .unsubscribe, .monitor, .save, .sync, .replicationOptions: false
        case .backgroundSave, .lastSave, .waitForSync, .module, .memory, .lolwut: true
        case .config, .info, .role, .latency, .debug, .publish, .pubSub, .slowLog: true
        }
    }

    static let table: [String: CommandInfo.Kind] = [
        "subscribe": .node(.subscribe(.channel)), "psubscribe": .node(.subscribe(.pattern)),
        "ssubscribe": .node(.subscribe(.shard)), "unsubscribe": .node(.unsubscribe(.channel)),
        "punsubscribe": .node(.unsubscribe(.pattern)), "sunsubscribe": .node(.unsubscribe(.shard)),
        "publish": .node(.publish(.channel)), "spublish": .node(.publish(.shard)), "pubsub": .node(.pubSub),
        "slowlog": .node(.slowLog), "monitor": .node(.monitor), "acl": .node(.acl),
        "client": .node(.client), "cluster": .node(.cluster), "config": .node(.config), "info": .node(.info),
        "role": .node(.role), "latency": .node(.latency), "debug": .node(.debug), "dbsize": .node(.databaseSize),
        "scan": .node(.scan), "keys": .node(.keys), "randomkey": .node(.randomKey), "flushall": .node(.flushAll),
        "script": .node(.script), "function": .node(.function),
        "flushdb": .node(.flush),
        "save": .node(.save), "bgsave": .node(.backgroundSave), "lastsave": .node(.lastSave), "waitaof": .node(.waitForSync),
        "module": .node(.module), "lolwut": .node(.lolwut), "sync": .node(.sync), "replconf": .node(.replicationOptions),
    ]
}
