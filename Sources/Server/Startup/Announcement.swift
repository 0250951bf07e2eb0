import TorcConnections
import TorcModel
import TorcUV

/// What a node tells the others to reach it by, and why just that.
struct Announcement: Equatable {
    let address: NodeAddress
    /// Where it comes from, for the log.
    let origin: String
    /// Why other machines could not use it; nil: nothing speaks against it here.
    let doubt: String?

    /// What this machine knows of itself.
    struct Machine {
        var name: String
        /// What the name leads to, seen from here; empty: to nothing.
        var addresses: [SocketAddress]
        var interfaces: [(name: String, address: SocketAddress)]
    }

    /// What `-advertise` says.
    init(advertised address: NodeAddress, boundTo bound: SocketAddress) {
        self.address = address.port == 0 ? NodeAddress(host: address.host, port: bound.port) : address
        origin = "-advertise"
        let number = SocketAddress(ip: address.host, port: address.port)
        let isOwn = number?.isLoopback ?? (address.host == "localhost")
        doubt = isOwn && !bound.isLoopback ? Announcement.leadsHome : number.flatMap(Announcement.doubt)
    }

    /// What follows from `-addr`, where `-advertise` says nothing.
    /// - Parameters:
    ///   - wanted: as it was given.
    ///   - bound: the first address that it led to.
    static func following(
        _ wanted: NodeAddress, boundTo bound: SocketAddress, machine: () -> Machine
    ) -> Announcement {
        if bound.isUnspecified { return ofAll(machine(), boundTo: bound) }
        guard bound.isLoopback else {
            return Announcement(NodeAddress(host: wanted.host, port: bound.port), "-addr", doubt: doubt(bound))
        }
        // A name that leads there leads other machines to themselves.
        let isMeant = wanted.host == "localhost" || SocketAddress(ip: wanted.host, port: 0) != nil
        return Announcement(
            NodeAddress(host: bound.ip, port: bound.port), "-addr",
            doubt: isMeant ? nil : "\(wanted.host) is \(bound.ip) here, which only this machine reaches")
    }

    /// Of a node that listens on all addresses: the machine's name, where that leads to the machine; else its address.
    private static func ofAll(_ machine: Machine, boundTo bound: SocketAddress) -> Announcement {
        func isUseful(_ address: SocketAddress) -> Bool { !address.isLoopback && !address.isLinkLocal }
        let named = NodeAddress(host: machine.name, port: bound.port)
        if machine.addresses.contains(where: isUseful) {
            return Announcement(named, "this machine's name", doubt: nil)
        }
        let own = machine.interfaces.filter {
            isUseful($0.address) && (bound.family == .ipv6 || $0.address.family == .ipv4)
        }
        guard let best = own.first(where: { $0.address.family == .ipv4 }) ?? own.first else {
            return Announcement(
                named, "this machine's name", doubt: "this machine has no address that others could reach")
        }
        let leads = machine.addresses.first.map { "leads to \($0.ip)" } ?? "leads nowhere"
        let others = own.filter { $0.address != best.address }.map { "\($0.address.ip) of \($0.name)" }
        let rest = others.isEmpty ? "" : "; it also has \(others.joined(separator: ", ")): -advertise chooses another"
        return Announcement(
            NodeAddress(host: best.address.ip, port: bound.port),
            "the address of \(best.name), since this machine's name \(machine.name) \(leads) here\(rest)", doubt: nil)
    }

    private init(_ address: NodeAddress, _ origin: String, doubt: String?) {
        self.address = address
        self.origin = origin
        self.doubt = doubt
    }

    private static let leadsHome = "it leads every other machine to itself"

    private static func doubt(_ address: SocketAddress) -> String? {
        guard address.isLinkLocal else { return nil }
        return address.family == .ipv4
            ? "it counts on one network only"
            : "it counts on one network only, and only where the interface is called the same"
    }

    func tell(_ log: Logger) {
        log.info("other nodes are told to reach this one at \(address) (\(origin))")
        if let doubt { log.warning("other machines may not reach \(address): \(doubt); give -advertise HOST:PORT") }
    }
}
