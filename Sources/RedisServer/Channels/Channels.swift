import TorcCoordination
import TorcModel

/// The subscriptions of this node's clients.
///
/// Invariants: a subscriber is a member of exactly the audiences of its `topics`; no audience here is empty; the router knows how
/// many members each has.
final class Channels {
    /// The limit on the total `Topic.size` of this node's subscriptions. It is the most that the router can announce.
    static let bytesMax = ChannelRouter.interestBytesMax

    let deliveries = Deliveries()
    private(set) var audiences = TopicTable<Audience>()
    private(set) var bytes = 0
    /// Receives what other nodes send for the monitors here.
    var onMonitorLine: (UnsafeRawBufferPointer) -> Void = { _ in }
    /// Nil before the node has started and after it has stopped.
    var router: ChannelRouter? {
        didSet {
            oldValue?.onPublication = { _, _ in }
            oldValue?.onMonitoredChange = {}
            oldValue?.onGap = {}
            router?.onGap = { [unowned self] in closeSubscribers { _ in true } }
            router?.onPublication = { [unowned self] topic, payload in
                if topic.kind == .monitor { onMonitorLine(payload) } else { deliver(payload, on: topic) }
            }
        }
    }

    var hasRoom: Bool { router?.hasRoom ?? true }

    func subscribe(_ subscriber: Subscriber, to topic: Topic) {
        guard subscriber.topics[topic] == nil else { return }
        let audience = audiences[topic] ?? Audience(pattern: topic.kind == .pattern ? topic.name : nil)
        deliveries.close(audience)
        audience.add(subscriber)
        audiences[topic] = audience
        subscriber.topics[topic] = audience
        bytes += topic.size
        router?.onInterest(in: topic, subscribers: audience.members.count)
    }

    func unsubscribe(_ subscriber: Subscriber, from topic: Topic) {
        guard let audience = subscriber.topics[topic] else { return }
        deliveries.close(audience)
        audience.remove(subscriber)
        if audience.members.isEmpty { audiences[topic] = nil }
        subscriber.topics[topic] = nil
        bytes -= topic.size
        router?.onInterest(in: topic, subscribers: audience.members.count)
    }

    /// - Returns: the number of receivers in the whole ring.
    @discardableResult
    func publish(_ payload: UnsafeRawBufferPointer, on channel: Topic) -> Int {
        deliver(payload, on: channel) + (router?.publish(payload, on: channel) ?? 0)
    }

    /// Closes the connections that may have missed a message, by which their libraries know to resynchronize.
    func closeSubscribers(where mayHaveMissed: (Topic) -> Bool) {
        for (topic, audience) in audiences.all where mayHaveMissed(topic) {
            for subscriber in audience.members { subscriber.connection.close() }
        }
    }

    /// Delivers only to this node's subscribers.
    /// - Returns: their number.
    @discardableResult
    func deliver(_ payload: UnsafeRawBufferPointer, on channel: Topic) -> Int {
        var count = 0
        audiences.forEach(hearing: channel) { audience in
            deliveries.open(audience)
            audience.gather(payload, on: channel)
            count += audience.members.count
        }
        return count
    }
}
