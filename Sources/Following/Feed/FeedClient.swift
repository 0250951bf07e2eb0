import TorcBackups
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel
import TorcProtocol
import TorcRequests
import TorcRingAccess

/// Asks a ring's nodes for the change feed. Any node that holds a shard can serve its log, so it stays with those that answer.
final class FeedClient {
    enum Outcome {
        case idle
        /// More is waiting.
        case busy
        /// No node has kept what comes next.
        case gap
    }

    private final class Node {
        let address: NodeAddress
        var line: ServerLine?
        var retryAt: ContinuousClock.Instant = .now

        init(_ address: NodeAddress) { self.address = address }
    }

    private static let patience: Duration = .seconds(1)
    /// A node that refuses a connection has cost no time, and is tried again sooner.
    private static let pauseAfterRefusal: Duration = .milliseconds(500)
    private static let pauseAfterSilence: Duration = .seconds(5)
    /// Another node may be about to commit the entries, or to come back.
    private static let gapAfter: Duration = .seconds(6)
    private static let busyBytes: Int = 256 << 10

    private let place: RingPlace
    private let follower: UInt64 = UInt64.random(in: 0 ... .max)
    /// The preferred one first.
    private var nodes: [Node]
    private var lostSince: [FeedPosition: ContinuousClock.Instant] = [:]
    private var replyBytes: Int = 0
    /// Why the latest request that failed did so.
    private(set) var trouble: String?
    var isOfStandby: Bool { place.currentStatus()?.isOfStandby == true }

    init(_ place: RingPlace) { (self.place, nodes) = (place, place.servers.map(Node.init)) }

    /// Where the feed is now; nil if the nodes that answer do not hold all shards.
    func start() throws(CLIError) -> FeedProgress? {
        var tables: [[FeedPosition]] = []
        lostSince = [:]
        for node in nodes {
            if let table = try ask(node, FeedRequest())?.shards { tables.append(table) }
            if let progress = FeedProgress(tables: tables) { return progress }
        }
        preferNextNode()
        return nil
    }

    /// A node that is cut off from the others answers, but has nothing new.
    func preferNextNode() { nodes.append(nodes.removeFirst()) }

    /// Asks node after node, until each log has had an answer.
    /// - Parameter resumesAt: the earliest progress from which this follower, or its next run, may ask.
    func poll(for cursor: inout FeedCursor, resumesAt: FeedProgress) throws(CLIError) -> Outcome {
        let bookmark: FeedBookmark = FeedBookmark(of: follower, at: resumesAt.positions)
        var (wanted, lost, hasJunction): ([FeedPosition], Set<FeedPosition>, Bool) = (cursor.wanted, [], false)
        replyBytes = 0
        for node in nodes where !wanted.isEmpty {
            let request: FeedRequest = FeedRequest(after: wanted, bookmark: bookmark)
            guard let answers = try ask(node, request)?.answers, answers.count == wanted.count else { continue }
            wanted = zip(wanted, answers).filter { position, answer in
                if cursor.take(answer, after: position) {
                    if case .junction = answer { hasJunction = true }
                    lost.remove(position)
                    lostSince[position] = nil
                    return false
                }
                if answer == .lost { lost.insert(position) }
                return answer == .unknown || lost.contains(position)
            }.map(\.0)
        }
        for position in lost {
            let since: ContinuousClock.Instant = lostSince[position] ?? .now
            guard .now - since < Self.gapAfter else { return .gap }
            lostSince[position] = since
        }
        return hasJunction || replyBytes >= Self.busyBytes ? .busy : .idle
    }

    /// - Returns: nil if the node cannot answer for now.
    private func ask(_ node: Node, _ request: FeedRequest) throws(CLIError) -> FeedReply? {
        guard .now >= node.retryAt else { return nil }
        let began: ContinuousClock.Instant = .now
        do throws(CLIError) {
            let reply: FeedReply = try exchange(request, with: node)
            learn(of: reply.nodes)
            return reply
        } catch {
            guard error.isPassing else { throw error }
            let pause: Duration = .now - began < Self.patience / 2 ? Self.pauseAfterRefusal : Self.pauseAfterSilence
            (node.line, node.retryAt, trouble) = (nil, .now + pause, error.message)
            nodes = nodes.filter { $0 !== node } + [node]
            return nil
        }
    }

    private func exchange(_ request: FeedRequest, with node: Node) throws(CLIError) -> FeedReply {
        let line: ServerLine =
            if let open = node.line { open } else { try place.connect(to: node.address, patience: Self.patience) }
        node.line = line
        var writer: ByteWriter = ByteWriter()
        writer.write(request)
        try line.ask("POST", HTTPNodeRequest.feedPath, writer.bytes)
        let body: [UInt8] = try line.readAnswer() ?? []
        replyBytes += body.count
        guard let reply: FeedReply = BackupReader.decode(body) else { throw .unreachable("\(node.address) sent what is no feed") }
        guard reply.ring == place.id else { throw .unreachable("\(node.address) is in another ring now") }
        return reply
    }

    /// Nodes that have left the ring are forgotten once they stop answering.
    private func learn(of addresses: [NodeAddress]) {
        nodes.removeAll { $0.line == nil && !addresses.contains($0.address) && !place.servers.contains($0.address) }
        nodes += addresses.filter { address in !nodes.contains { $0.address == address } }.map(Node.init)
    }
}
