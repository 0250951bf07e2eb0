import TorcBase
import TorcModel
import TorcReplication
import TorcTestStore
import TorcWire
import XCTest

/// One shard on the nodes a, b and c, led by a. Nothing is delivered or synced until a command says so.
///
///     propose NODE KEY VALUE   appends an entry       crash NODE     loses what is not synced or delivered
///     deliver NODE             its waiting messages   restart NODE   from its disk
///     sync NODE                its waiting batches    isolate NODE   closes its connections
///     run MILLISECONDS         ticks, syncs, delivers connect NODE   opens them
///     read NODE                asks for confirmations status
final class Scenario {
    private final class Node: Outbox {
        let member: Member
        let store = TestStore()
        var replicator: Replicator?
        var sent: [(message: PeerMessage, to: NodeID)] = []
        var readRound: UInt64?
        var id: NodeID { member.node }

        init(_ name: String) { member = Member(node: NodeID(name)!, disk: DiskID(rawValue: 1)) }
        func send(_ message: PeerMessage, to node: NodeID) { sent.append((message, node)) }
        func unsentBytes(to node: NodeID) -> Int { 0 }
    }

    private let shard = ShardID(0)!
    private let nodes = ["a", "b", "c"].map(Node.init)
    private var now = Instant(microseconds: 1)
    private var output: [String] = []

    init() {
        for node in nodes { start(node).bootstrap.found([shard.firstSlot]) { _ in nodes.map(\.member) } }
        for node in nodes { connect(node) }
        run(milliseconds: 100)
    }

    func play(_ command: Substring) throws -> [String] {
        let words = command.split(separator: " ").map(String.init)
        func node() throws -> Node { try XCTUnwrap(nodes.first { $0.id.text == words[1] }) }
        output = []
        switch words[0] {
        case "propose":
            turn(try node()) {
                $0.propose(.set(value: Array(words[3].utf8), expiry: nil), key: Array(words[2].utf8), in: shard.firstSlot)
            }
        case "read":
            try node().readRound = node().replicator?.confirmations.nextRound
            turn(try node()) { $0.confirmations.want(for: $0.replica(shard)) }
        case "deliver": deliver(to: try node())
        case "sync": sync(try node())
        case "run": run(milliseconds: try XCTUnwrap(Int(words[1])))
        case "isolate": isolate(try node())
        case "connect": connect(try node())
        case "crash":
            try node().replicator = nil
            try node().store.crash { _ in 0 }
            isolate(try node())
        case "restart":
            try start(node()).bootstrap.restore()
            connect(try node())
        case "status": output = nodes.map(status)
        default: XCTFail("unknown command: \(command)")
        }
        return output
    }

    private func start(_ node: Node) -> Replicator {
        var settings = ReplicatorSettings()
        settings.slotCount = 1
        let replicator = Replicator(
            member: node.member, store: node.store, outbox: node, settings: settings, seed: 1, now: now)
        node.store.syncTime = { .zero }
        node.replicator = replicator
        return replicator
    }

    /// The driver's contract of `Replicator+Turn`.
    private func turn(_ node: Node, _ input: (Replicator) -> Void = { _ in }) {
        guard let replicator = node.replicator else { return }
        let replica = replicator.replica(shard)
        let (sentBefore, commitBefore, epochBefore) = (node.sent.count, replica.log.commit, replica.epoch)
        replicator.onTime(now, Timestamp(milliseconds: now.microseconds / 1_000))
        input(replicator)
        replicator.runTimers()
        replicator.beginFlush()
        repeat {
            replicator.commitAcknowledged()
            replicator.handleOwnMessages()
            replicator.stepShards()
            if replicator.confirmations.isRoundDue { replicator.confirmations.ask() }
            replicator.flush()
            replicator.releaseDurable()
            replicator.sendAcknowledgements()
        } while replicator.hasWork
        replicator.endFlush()

        if replica.epoch != epochBefore { output.append("\(node.id) enters epoch \(replica.epoch)") }
        if replica.log.commit != commitBefore { output.append("\(node.id) commits \(replica.log.commit)") }
        if let round = node.readRound, let leadership = replica.leadership,
            replicator.confirmations.isConfirmed(round, replica, leadership)
        {
            output.append("\(node.id) may answer its read")
            node.readRound = nil
        }
        for (message, receiver) in node.sent[sentBefore...] {
            if let text = message.summary { output.append("\(node.id) -> \(receiver): \(text)") }
        }
    }

    private func deliver(to node: Node) {
        for sender in nodes {
            let due = sender.sent.filter { $0.to == node.id }
            sender.sent.removeAll { $0.to == node.id }
            turn(node) { for item in due { $0.onMessage(item.message, from: sender.id, now: now) } }
        }
    }

    private func sync(_ node: Node) { turn(node) { _ in node.store.advance(to: now) } }

    private func run(milliseconds: Int) {
        for _ in 0..<milliseconds / 50 {
            now = now + .milliseconds(50)
            for node in nodes {
                turn(node) { replicator in
                    for peer in replicator.connectedPeers { replicator.onSignOfLife(from: peer, now: now) }
                    replicator.beginTick()
                    replicator.endTick()
                }
            }
            while nodes.contains(where: { !$0.sent.isEmpty || $0.store.nextDue != nil }) {
                for node in nodes { sync(node) }
                for node in nodes { deliver(to: node) }
            }
        }
    }

    private func isolate(_ node: Node) {
        for other in nodes where other !== node {
            for (one, peer) in [(node, other), (other, node)] {
                turn(one) { $0.onSessionClosed(with: peer.id, now: now) }
                one.sent.removeAll { $0.to == peer.id }
            }
        }
    }

    private func connect(_ node: Node) {
        for other in nodes where other.replicator?.isReachable(node.member) == false {
            for (one, peer) in [(node, other), (other, node)] { turn(one) { $0.onSessionOpened(with: peer.member, now: now) } }
        }
    }

    private func status(of node: Node) -> String {
        guard let replica = node.replicator?.replica(shard) else { return "\(node.id): down" }
        let table = node.store.table(of: shard.firstSlot).map {
            String(decoding: $0.key + "=".utf8 + $0.value.value, as: UTF8.self)
        }
        let role = replica.isSealed ? "sealed" : replica.leadership == nil ? "follower" : "leader"
        return "\(node.id): \(role), epoch \(replica.epoch), log \(replica.log.position), commit \(replica.log.commit), "
            + "table [\(table.sorted().joined(separator: " "))]"
    }
}

extension PeerMessage {
    /// Nil for the periodic messages, and those that only spread what is decided.
    fileprivate var summary: String? {
        switch self {
        case .append(let list): list.last?.entry.map { "append through \($0.version)" }
        case .acknowledge(let list): "acknowledge \(list[0].position)"
        case .confirmRequest: "am I still the leader?"
        case .confirmation: "confirm"
        case .prepare(let prepare): "prepare round \(prepare.ballot.round)"
        case .promise(let promise): "promise, log at \(promise.position)"
        case .accept(let accept):
            "accept epoch \(accept.value.epoch), leader \(accept.value.primary.node), base \(accept.value.base)"
        case .accepted: "accepted"
        case .rejected: "rejected"
        case .fetch: "fetch"
        case .supply: "supply"
        default: nil
        }
    }
}
