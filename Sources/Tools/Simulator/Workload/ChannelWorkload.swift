import TorcBase
import TorcCoordination
import TorcModel

/// Publishers and subscribers at all nodes, of channels, a pattern and a sharded channel.
///
/// Whatever fails, a node hears the messages of one publisher in order and at most once. While the link between two nodes works, each
/// message reaches the subscribers that were confirmed before it was published. At rest every node counts the subscribers of the others.
final class ChannelWorkload {
    /// The clients of one life of a node.
    private final class Clients {
        let life: Int
        var subscriptions: [Topic: Subscription] = [:]
        /// The latest message heard from each publishing node.
        var latest: [Int: Int] = [:]
        var heard = Set<Int>()
        var unconfirmedCount = 0

        init(life: Int) { self.life = life }
    }

    private final class Subscription {
        let subscribers: Int
        var isConfirmed = false

        init(subscribers: Int) { self.subscribers = subscribers }
    }

    private static let channels = [
        Topic(.channel, [0x61]), Topic(.channel, [0x61, 0x62]), Topic(.channel, [0x62]), Topic(.shard, [0x61]),
    ]
    private static let topics = channels + [Topic(.pattern, Array("a*".utf8))]
    /// Far more than a message needs on a working link, and more than a subscriber waits for a silent node.
    private static let deliveryTimeMax = Duration.milliseconds(600)

    private unowned let world: World
    private var random: Random
    private var isStopped = false
    private var clients: [Int: Clients] = [:]
    /// A message's payload is its index here.
    private var messages: [(publisher: Int, channel: Topic)] = []
    /// When each connection was first seen in use at both ends.
    private var linkedSince: [Int: Instant] = [:]

    init(_ world: World) {
        self.world = world
        random = Random(seed: world.plan.seed, purpose: 14)
    }

    func start() {
        repeatedly(within: .milliseconds(300)) { $0.changeSubscription() }
        repeatedly(within: .milliseconds(60)) {
            $0.publish(on: Self.channels[Int.random(in: Self.channels.indices, using: &$0.random)])
        }
    }

    func stop() { isStopped = true }

    private func repeatedly(within pause: Duration, _ act: @escaping (ChannelWorkload) -> Void) {
        world.schedule(after: random.duration(in: .zero...pause)) { [unowned self] in
            guard !isStopped else { return }
            act(self)
            repeatedly(within: pause, act)
        }
    }

    private var nodes: [SimulatedNode] { world.nodes.filter { $0.isUp && !$0.isClone } }

    private func clients(at node: SimulatedNode) -> Clients {
        if let known = clients[node.number], known.life == node.life { return known }
        let new = Clients(life: node.life)
        clients[node.number] = new
        node.process?.channels.onPublication = { [unowned self, unowned node] in hear(Array($1), on: $0, at: node) }
        #if DEFECTS
            node.process?.channels.defect = world.settings.replication.defect
        #endif
        return new
    }

    /// The node's subscriptions that a message on `channel` is for.
    private func subscriptions(at node: SimulatedNode, hearing channel: Topic) -> [Subscription] {
        let topics = Self.topics.filter {
            $0 == channel || $0.kind == .pattern && channel.kind == .channel && $0.matches(channel)
        }
        return topics.compactMap { clients(at: node).subscriptions[$0] }
    }

    // MARK: Subscribing

    private func changeSubscription() {
        guard let node = nodes.randomElement(using: &random), let topic = Self.topics.randomElement(using: &random) else {
            return
        }
        let subscription = Subscription(subscribers: max(0, Int.random(in: -1...2, using: &random)))
        node.receive { [unowned self] process in
            world.note("\(node) has \(subscription.subscribers) subscribers of \(topic)", node: node.number)
            let clients = clients(at: node)
            clients.subscriptions[topic] = subscription.subscribers > 0 ? subscription : nil
            clients.unconfirmedCount += 1
            process.channels.onInterest(in: topic, subscribers: subscription.subscribers)
            process.channels.whenAcknowledged { [unowned self] in
                clients.unconfirmedCount -= 1
                subscription.isConfirmed = true
                // The first moment at which a message must arrive.
                if topic.kind != .pattern, !isStopped { publish(on: topic) }
            }
        }
    }

    private func hear(_ payload: [UInt8], on channel: Topic, at node: SimulatedNode) {
        guard let number = Int(String(decoding: payload, as: UTF8.self)), messages.indices.contains(number),
            messages[number].channel == channel
        else { return world.fail(.publication, "\(node) hears a message that nobody published on \(channel)") }
        let (clients, publisher) = (clients(at: node), messages[number].publisher)
        if let latest = clients.latest.updateValue(number, forKey: publisher), latest >= number {
            world.fail(.publication, "\(node) hears message \(number) of \(world.nodes[publisher]) after \(latest)")
        }
        clients.heard.insert(number)
    }

    // MARK: Publishing

    private func publish(on channel: Topic) {
        guard let node = nodes.randomElement(using: &random) else { return }
        let count = Int.random(in: 1...3, using: &random)
        node.receive { [unowned self] process in
            process.channels.whenRoom { [unowned self, unowned process] in
                for _ in 0..<count { publish(on: channel, at: node, process.channels) }
            }
        }
    }

    private func publish(on channel: Topic, at node: SimulatedNode, _ router: ChannelRouter) {
        let number = messages.count
        messages.append((node.number, channel))
        let counted = Array(String(number).utf8).withUnsafeBytes { router.publish($0, on: channel) }
        world.note("\(node) publishes message \(number) on \(channel) for \(counted)", node: node.number)
        var confirmed = 0
        for other in nodes where other !== node {
            guard let link = workingLink(from: node, to: other) else { continue }
            let subscribers = subscriptions(at: other, hearing: channel).filter(\.isConfirmed).reduce(0) { $0 + $1.subscribers }
            confirmed += subscribers
            if subscribers > 0 { expect(number, from: node, at: other, over: link) }
        }
        if counted < confirmed {
            world.fail(.delivery, "\(node) sent message \(number) to \(counted) subscribers, and \(confirmed) are confirmed")
        }
    }

    private func expect(_ number: Int, from node: SimulatedNode, at other: SimulatedNode, over link: Connection) {
        world.schedule(after: Self.deliveryTimeMax) { [unowned self] in
            guard workingLink(from: node, to: other) === link, !clients(at: other).heard.contains(number) else { return }
            world.fail(.delivery, "\(other) has not heard message \(number) of \(node)")
        }
    }

    /// The link between two nodes, if both have used it without delays for `deliveryTimeMax`.
    private func workingLink(from node: SimulatedNode, to other: SimulatedNode) -> Connection? {
        guard let link = node.links[other.name], other.links[node.name] === link, link.brokenAt == nil,
            usesDirectLink(node, to: other), usesDirectLink(other, to: node)
        else { return nil }
        let since = linkedSince[link.number] ?? world.now
        linkedSince[link.number] = since
        return world.now > max(since, world.promptSince) + Self.deliveryTimeMax ? link : nil
    }

    private func usesDirectLink(_ node: SimulatedNode, to other: SimulatedNode) -> Bool {
        node.process.map { !$0.isHeld(other.name) && $0.relayedLink(to: other.name) == nil } ?? false
    }

    // MARK: At rest

    /// What is not yet as it should be; nil if all is.
    var unsettled: String? {
        guard isStopped else { return nil }
        for node in nodes {
            if clients(at: node).unconfirmedCount > 0 { return "a subscriber at \(node) waits for its confirmation" }
            for channel in Self.channels {
                let wanted = nodes.filter { $0 !== node }.flatMap { subscriptions(at: $0, hearing: channel) }.reduce(0) {
                    $0 + $1.subscribers
                }
                guard let counted = node.process?.channels.subscribers(hearing: channel), counted != wanted else { continue }
                return "\(node) counts \(counted) subscribers of \(channel) at other nodes, not \(wanted)"
            }
        }
        return nil
    }
}
