import TorcModel

/// Turns the changes of a node's masters into the messages that Sentinel publishes.
///
/// Invariant: each change of a master's address is told once, as `+sdown`, `+odown` and `+switch-master` in this order. A planned
/// change has the first two as well, since node-redis listens for no others. Events of replicas follow those of their master.
package struct SentinelEvents {
    package struct Event: Equatable, Sendable {
        package let channel: String
        package let message: String
    }

    /// What subscribers were last told of each name. It outlasts the times in which the node names no master.
    private var told: [String: SentinelView.Instance] = [:]
    private var toldReplicas: [String: [SentinelView.Instance]] = [:]

    package init() {}

    package mutating func follow(_ masters: [SentinelView.Master]) -> [Event] {
        masters.flatMap { master -> [Event] in
            let leader: SentinelView.Instance = told.updateValue(master.leader, forKey: master.name) ?? master.leader
            let replicas: [SentinelView.Instance] = toldReplicas.updateValue(master.replicas, forKey: master.name) ?? []
            return Self.events(from: leader, to: master) + Self.events(fromReplicas: replicas, to: master)
        }
    }

    /// What a node says last when it is cut off. A client may have asked it after another node's `+switch-master`, and got the old
    /// master. Lettuce would keep that address until the next event.
    package var resets: [Event] {
        told.sorted { $0.key < $1.key }.map {
            Event(channel: "+reset-master", message: "master \($0.key) \(Self.words($0.value))")
        }
    }

    private static func events(from old: SentinelView.Instance, to master: SentinelView.Master) -> [Event] {
        let new: SentinelView.Instance = master.leader
        guard new.address != old.address else {
            return new.isDown == old.isDown ? [] : new.isDown ? down(new, of: master) : up(new, of: master)
        }
        let change: Event = Event(channel: "+switch-master", message: "\(master.name) \(words(old)) \(words(new))")
        return (old.isDown ? [] : down(old, of: master)) + [change] + (new.isDown ? down(new, of: master) : [])
    }

    /// A replica that leaves the list is reported as down, unless it has become the master.
    private static func events(fromReplicas old: [SentinelView.Instance], to master: SentinelView.Master) -> [Event] {
        func event(_ channel: String, _ replica: SentinelView.Instance) -> Event {
            Event(
                channel: channel, message: "slave \(replica.address) \(words(replica)) @ \(master.name) \(words(master.instance))"
            )
        }
        var events: [Event] = []
        for replica in master.replicas {
            let wasDown: Bool? = old.first { $0.address == replica.address }?.isDown
            if wasDown == nil { events.append(event("+slave", replica)) }
            if replica.isDown != (wasDown ?? false) { events.append(event(replica.isDown ? "+sdown" : "-sdown", replica)) }
        }
        for replica in old where !replica.isDown && replica.id != master.instance.id {
            if !master.replicas.contains(where: { $0.address == replica.address }) { events.append(event("+sdown", replica)) }
        }
        return events
    }

    private static func down(_ instance: SentinelView.Instance, of master: SentinelView.Master) -> [Event] {
        let subject: String = "master \(master.name) \(words(instance))"
        return [
            Event(channel: "+sdown", message: subject),
            Event(channel: "+odown", message: "\(subject) #quorum \(master.quorum)/\(master.quorum)"),
        ]
    }

    private static func up(_ instance: SentinelView.Instance, of master: SentinelView.Master) -> [Event] {
        ["-sdown", "-odown"].map { Event(channel: $0, message: "master \(master.name) \(words(instance))") }
    }

    private static func words(_ instance: SentinelView.Instance) -> String { "\(instance.address.host) \(instance.address.port)" }
}
