import TorcModel
import TorcProtocol
import TorcRequests

/// The commands between MULTI and EXEC. Those that use keys run in their slot; the client's node answers the others when it writes
/// the reply.
package struct QueuedTransaction: Equatable, Sendable {
    struct Item: Equatable, Sendable {
        let command: RESPCommand
        let info: CommandInfo
        let database: Database

        var runsInSlot: Bool {
            switch info.kind {
            case .data, .script: true
            case .node(let kind): kind.isOfDatabase || kind == .flushAll
            case .session: false
            }
        }
    }

    var items: [Item] = []
    var replacesDatabases: Bool = false
    /// What a WAIT replies: the number of members that have the connection's last write. Nil until it has been found out.
    package var holders: Int64?

    package var needsHolders: Bool {
        holders == nil && items.contains { if case .session(.wait) = $0.info.kind { true } else { false } }
    }
    package var publishes: Bool { items.contains(where: \.info.publishes) }

    /// Its FLUSHDB, FLUSHALL and SWAPDB commands, each with the database that is selected by then.
    package var flushes: [(command: RESPCommand, database: Database)] {
        replacesDatabases ? items.filter(\.info.replacesDatabases).map { ($0.command, $0.database) } : []
    }

    /// The commands that the node itself serves, such as INFO and PUBLISH.
    package var nodeCommands: [RESPCommand] {
        items.compactMap { if case .node = $0.info.kind, !$0.runsInSlot { $0.command } else { nil } }
    }

    /// Writes the reply to EXEC.
    /// - Parameters:
    ///   - serve: writes the reply of one of `nodeCommands`.
    ///   - nextFromSlot: writes the reply of the next command that ran in the slot.
    package func write(
        at now: Timestamp, to writer: inout RESPWriter, serve: (RESPCommand, inout RESPWriter) -> Void,
        nextFromSlot: (inout RESPWriter) -> Void
    ) {
        writer.array(items.count)
        for item in items {
            if item.runsInSlot {
                nextFromSlot(&writer)
            } else if case .session(let kind) = item.info.kind {
                do throws(RedisFault) { try answer(kind, item.command, at: now, &writer) } catch { writer.refuse(error) }
            } else {
                serve(item.command, &writer)
            }
        }
    }

    private func answer(
        _ kind: SessionCommand, _ command: RESPCommand, at now: Timestamp, _ writer: inout RESPWriter
    ) throws(RedisFault) {
        switch kind {
        case .ping where command.count == 1: writer.simple("PONG")
        case .ping, .echo: writer.bulk(command.slice(1))
        case .time: writer.time(now)
        case .command: try CommandCommand.write(command, to: &writer)
        case .wait:
            _ = try RedisSession.wait(command)
            writer.integer(holders ?? 0)
        case .select:
            _ = try command.database(1)
            writer.ok()
        default: writer.ok()
        }
    }
}
