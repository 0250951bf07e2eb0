import TorcBase
import TorcConnections

/// Delivers messages to this node's subscribers. During a turn they are buffered, once per audience; at its end each member is
/// sent the same bytes. So publishing costs the same for one subscriber as for a thousand, and never touches a conversation,
/// which may be in the middle of a reply.
///
/// Invariant: at most one of a subscriber's audiences is gathering, and the subscriber's `mail` is older than that audience's
/// buffer. So messages arrive in the order in which they were published here.
final class Deliveries {
    /// If copies for all members would exceed this, large buffers are shared instead, although those are slower to write.
    private static let copiedBytesMax = 16 * 1024 * 1024

    /// Nil until there is a subscriber.
    unowned var clients: Clients?
    private var due: [Subscriber] = []
    /// The bytes copied into subscribers' `mail` in this turn.
    private var copiedBytes = 0
    /// The number of subscribers that were closed for exceeding their output limit.
    private(set) var closed: UInt64 = 0

    /// To be called before an audience gathers something.
    func open(_ audience: Audience) {
        guard !audience.isGathering else { return }
        clients?.hasRedisWork = true
        for member in audience.members {
            if let other = member.audience { close(other) }
            member.audience = audience
            audience.beginGathering(in: member.version)
            if !member.isDue {
                member.isDue = true
                due.append(member)
            }
        }
    }

    /// Moves the audience's buffer into the `mail` of each member.
    func close(_ audience: Audience) {
        guard audience.isGathering else { return }
        for member in audience.members { post(audience, to: member) }
        audience.endGathering()
    }

    private func post(_ audience: Audience, to member: Subscriber) {
        member.audience = nil
        let bytes = audience.gathered(in: member.version)
        if bytes.count >= Limits.largeValueBytes, bytes.count * audience.members.count > Self.copiedBytesMax {
            member.mail.append(shared: bytes)
        } else if copiedBytes <= clients?.limits.outputBytesMax ?? 0 {
            copiedBytes += bytes.count
            member.mail.bytes += bytes
        } else {
            member.hasMissed = true
        }
    }

    /// Queues the subscriber's pending messages ahead of its next reply.
    func catchUp(_ subscriber: Subscriber) {
        if let audience = subscriber.audience { close(audience) }
        guard !subscriber.mail.isEmpty else { return }
        if !subscriber.hasMissed, subscriber.connection.isListening {
            subscriber.conversation.push(subscriber.mail)
            subscriber.connection.onAnswer()
        }
        subscriber.mail = Output()
    }

    func endTurn() {
        guard let clients else { return }
        for subscriber in due {
            if let audience = subscriber.audience { write(audience) }
            catchUp(subscriber)
            subscriber.isDue = false
            let connection = subscriber.connection
            if subscriber.hasMissed || connection.waitingBytes > clients.limits.subscriberBytesMax, connection.isOpen {
                closed += 1
                clients.dropSubscriber(connection)
            }
        }
        due.removeAll(keepingCapacity: true)
        copiedBytes = 0
    }

    /// Writes the buffer directly to members with no other pending output, which saves a copy.
    private func write(_ audience: Audience) {
        for member in audience.members {
            if member.mail.isEmpty, !member.hasMissed, member.conversation.isQuiet {
                member.audience = nil
                member.connection.write(unasked: audience.gathered(in: member.version))
            } else {
                post(audience, to: member)
            }
        }
        audience.endGathering()
    }
}
