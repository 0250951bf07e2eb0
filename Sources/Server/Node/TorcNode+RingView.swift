import TorcAdmin
import TorcConnections
import TorcControl
import TorcCoordination
import TorcInterface
import TorcModel
import TorcRedis
import TorcReplication
import TorcRequests
import TorcServing
import TorcStorage
import TorcWire

extension TorcNode: RingView {
    var member: Member { identity.member }
    var nodes: [RingRecord] { ringNode.ring.records.filter { $0.status != .gone } }
    var replicas: Int { ringNode.replicas }
    var isReady: Bool { ringNode.phase == .ready }
    var unreadiness: String? {
        switch ringNode.phase {
        case .ready: ringNode.outage ?? ringNode.diversion
        case .joining, .returning, .catchingUp:
            ringNode.isolation?.reason ?? "it waits for " + (ringNode.unreadiness ?? "the ring")
        case .leaving, .left: "it leaves the ring"
        case .stopping, .over: "it stops"
        }
    }

    func role(asReplica: Bool) -> ReplicationRole { topology.role(asReplica: asReplica) }

    func waiting(in slot: Slot) -> NodeStatus.Waiting? {
        let replicator = ringNode.replicator
        return replicator.reporter.waiting(for: replicator.replica(slot)).map {
            NodeStatus.Waiting(what: $0.what, waitingFor: $0.why)
        }
    }

    func requestCopies(of key: [UInt8], in database: Database, _ take: @escaping ([NodeID: KeyCopy]) -> Void) {
        _ = now
        ringNode.keys.copies(of: key, in: database, take)
    }

    var commandPeers: [NodeID] { ringNode.linkedPeers }

    func askPeers(_ question: CommandQuestion, _ take: @escaping ([NodeID: [ReplyRow]]) -> Void) {
        _ = now
        guard question.command[0].elementsEqual("info".utf8) else { return ringNode.surveys.askPeers(question, take) }
        // This node's own keys are counted when the answers have come.
        ringNode.surveys.askPeers(question) { [service = ringNode.service] answers in
            service.provisional.afterCommits { _ in take(answers) }
        }
    }

    func afterCommits(_ read: @escaping (Bool) -> Void) {
        _ = now
        ringNode.service.provisional.afterCommits(within: ringNode.replicator.settings.requestTimeout, read)
    }

    func ask(_ operation: Operation, of name: [UInt8], in slot: Slot, _ take: @escaping (Outcome) -> Void) {
        _ = now
        ringNode.coordinator.ask(operation, of: name, in: slot, take)
    }

    func silenceReason(of node: NodeID) -> String { ringNode.silenceReason(of: node) }

    var appliedWriteCount: UInt64 { ringNode.replicator.appliedWriteCount }
    var counts: SlotCounts { ringNode.replicator.census.counts }
    var keysLed: KeyCounts {
        _ = now
        return ringNode.service.keyQueries.keysLed()
    }
    var databasesLed: [(database: Database, counts: KeyCounts)] { ringNode.service.keyQueries.databasesLed() }
    var slotOfEachShard: [Slot] { Array(ringNode.replicator.configurations.shards.firstSlots) }
    func shard(of slot: Slot) -> ShardID { ringNode.replicator.shard(of: slot) }
    var slotsTargeted: Int { ringNode.replicator.targets.placesHeld(by: identity.node) }
    var slotsUnsettled: Int { ringNode.replicator.census.unsettled.count }
    var expiredKeys: UInt64 { ringNode.service.expirer.expiredKeys }
    var linkedNodes: [NodeID] { links.nodes.filter { !ringNode.linkedGateways.contains($0) } }
    var gateways: [NodeID] { ringNode.linkedGateways }

    var time: Timestamp {
        _ = now
        return ringNode.replicator.wallTime
    }

    func record(of node: NodeID) -> RingRecord? { ringNode.ring.record(of: node) }

    func isAlive(_ node: NodeID) -> Bool {
        node == identity.node || ringNode.liveness(of: node) != .dead
    }

    func configuration(of slot: Slot) -> Configuration? { ringNode.replicator.configuration(of: slot) }

    func lag(of slot: Slot) -> Duration? { ringNode.replicator.readReplicas.lag(of: ringNode.replicator.shard(of: slot)) }

    func averageTTL(of database: Database) -> UInt64 { ringNode.service.keyQueries.averageTTL(of: database) }
    func isComplete(_ slot: Slot) -> Bool { ringNode.service.clearance.mayShow(slot) }

    func noteFlush(_ command: String, at time: Timestamp, user: String, address: String) {
        let item: RecordedFlush = RecordedFlush(time: time, command: command, user: user, address: address)
        log.unrecorded.info("\(user) at \(address) sends \(command)")
        ringNode.history.flushes.add(item)
    }

    func readFeed(_ request: FeedRequest) -> FeedReply? {
        _ = now
        guard let ring = ringNode.ringID, ringNode.replicator.knowsAllShards else { return nil }
        var reply: FeedReply = ringNode.service.feed.reply(to: request)
        (reply.ring, reply.nodes) = (ring.description, nodes.filter { $0.status != .down }.map(\.address))
        return reply
    }

    func change(_ wish: SettingsChange, _ take: @escaping (AdministrationAnswer) -> Void) {
        _ = now
        ringNode.settingsEditor.change(wish, take)
    }

    var parameters: [(name: String, value: String)] {
        [
            ("port", "\(boundAddress.port)"), ("bind", sockets.ips), ("dir", identity.folder?.path ?? ""),
            ("appendonly", store.isPersistent ? "yes" : "no"), ("appendfsync", options.fsync.rawValue),
            (Parameter.replicas.text, "\(ringNode.replicas)"), ("memory", "\(options.memoryBytes)"),
        ]
    }

    var ringParameters: Parameters { ringNode.service.parameters }
}
