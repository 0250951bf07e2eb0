import TorcBase
import TorcConnections

/// Brings messages to the subscribers of this node. Within a turn they are only gathered, once for a whole audience; at its end
/// the same bytes are written to each member. So a message costs the same for one subscriber and for a thousand, and publishing
/// never touches a conversation, which may be in the middle of a reply.
///
/// Invariant: of a subscriber's audiences at most one is gathering, and its mail is older than what that one has. So it gets all
/// in the order in which it was published here.
final class Deliveries {
    /// Where copies for all members would be more, large runs are shared: that is written more slowly.
    private static let copiedBytesMax = 16 * 1024 * 1024

    /// Nil until there is a subscriber.
    unowned var clients: Clients?
    private var due: [Subscriber] = []
    /// Of all mail of this turn.
    private var copiedBytes = 0
    /// Subscribers that were closed because too much waited for them.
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

    /// What it has gathered becomes the mail of its members.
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

    /// Puts all that there is for it before its next reply.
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

    /// Without a copy to those for whom nothing else waits.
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
