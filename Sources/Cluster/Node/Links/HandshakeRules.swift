import TorcBase
import TorcModel
import TorcWire

/// Decides who is let in: what a node answers to an introduction.
package struct HandshakeRules {
    /// Of the node that answers.
    let own: RingRecord
    let ring: RingID
    let replicas: Int
    /// The number of the ring's settings that are known here; 0: none, all go by their flags.
    var settings: UInt64 = 0

    /// What is known here of the id that the introduction names.
    struct Acquaintance {
        let record: RingRecord
        let liveness: Liveness
        /// There is a link to it that was heard a moment ago.
        let isConnected: Bool
        /// Of who is connected: a new disk is let in before its record has come, and may dial twice, by a seed and by name.
        var linkedDisk: DiskID?
    }

    private static func older(_ node: NodeID) -> String {
        "this data folder of \(node) \(KnownRefusal.olderCopy.rawValue); start with an empty -data folder"
    }

    /// The words for a process that has the disk of a living one.
    static func copied(_ node: NodeID, livingAt address: NodeAddress) -> String {
        "this data folder is a copy of that of \(node), which lives at \(address) and goes on; to have another node here "
            + "start it with an empty -data folder and another -id"
    }

    /// Nil: it is welcome.
    func objection(to hello: Hello, known: Acquaintance?) -> (reason: String, isFinal: Bool)? {
        let record = hello.record
        if record.member == own.member { return (KnownRefusal.itself.rawValue, false) }
        if let reason = misdirection(of: hello) { return (reason, false) }
        // Soon the ring will say so itself, to all who hear it.
        if settings == 0, hello.settings == 0, Int(hello.replicas) != replicas {
            return (
                "this ring keeps \(replicas) replicas, you said \(hello.replicas): "
                    + "start with -replicas \(replicas)", false
            )
        }
        if record.node == own.node { return (HandshakeRules.inUse(own), true) }
        return known.flatMap { objection(to: hello, knownAs: $0) }
    }

    /// Nil: the gateway is welcome.
    /// - Parameters:
    ///   - namesake: the ring's record under the gateway's id, if it has one.
    ///   - others: how many other gateways have a link to this node.
    func objection(toGateway hello: Hello, namesake: RingRecord?, others: Int) -> (reason: String, isFinal: Bool)? {
        if let reason = misdirection(of: hello) { return (reason, false) }
        if let namesake { return (HandshakeRules.inUse(namesake), true) }
        return others < Limits.gatewaysMax ? nil : ("a node takes \(Limits.gatewaysMax) gateways at most: stop some", false)
    }

    private func misdirection(of hello: Hello) -> String? {
        if let dialled = hello.dialled, dialled != own.node { return "not that member" }
        guard let other = hello.ring, other != ring else { return nil }
        return "this is ring \(ring), you belong to ring \(other)"
    }

    private func objection(to hello: Hello, knownAs known: Acquaintance) -> (String, Bool)? {
        let record = hello.record
        guard record.disk == known.record.disk else {
            // The other disk is out of the ring for ever: whoever is connected is this one, or not for long.
            if known.record.status == .gone { return nil }
            if known.isConnected, known.linkedDisk != record.disk { return (HandshakeRules.inUse(known.record), true) }
            // It was the node's disk before the one that the ring knows now. Who joins, or takes part, is none of that.
            if !hello.start.takesPart, record.status != .joining, known.record.supersedes(record) {
                return (HandshakeRules.older(record.node), true)
            }
            guard known.liveness == .dead || known.record.status >= .down else {
                let who = "id \(record.node) was in use by a node at \(known.record.address)"
                return ("\(who), which may still be alive", false)
            }
            return nil
        }
        if known.record.status == .gone {
            return (
                "\(record.node) left this ring; start it with an empty -data folder to join anew", true
            )
        }
        // A folder from before its node joined must learn the ring's id to start anew. It does so before it takes part.
        if hello.ring == nil { return nil }
        // A restarting node introduces itself with its previous incarnation.
        if record.incarnation &+ 1 < known.record.incarnation {
            return (HandshakeRules.older(record.node), true)
        }
        return nil
    }

    private static func inUse(_ record: RingRecord) -> String {
        "id \(record.node) is in use by a live node at \(record.address); choose another -id"
    }
}

extension RingRecord {
    fileprivate var disk: DiskID { member.disk }
}
