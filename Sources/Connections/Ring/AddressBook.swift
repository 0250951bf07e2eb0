import TorcModel
import TorcUV

/// Resolves and caches the addresses of nodes. A name is resolved again after a failed connection (`forget`), and periodically
/// while packets are sent to it, since UDP does not reveal that it has moved. IPv4 comes before IPv6.
package final class AddressBook {
    /// In nanoseconds of the loop's clock.
    private static let refreshAfter: UInt64 = 30_000_000_000

    private let loop: Loop
    private let resolver: Resolver
    private var known: [NodeAddress: (addresses: [SocketAddress], since: UInt64)] = [:]
    private var waiting: [NodeAddress: [(Result<[SocketAddress], IOError>) -> Void]] = [:]

    package init(_ loop: Loop) {
        self.loop = loop
        resolver = Resolver(loop)
    }

    /// Gives the addresses in the order in which to try them. `answer` may be called before this returns.
    package func resolve(
        _ address: NodeAddress, answer: @escaping (Result<[SocketAddress], IOError>) -> Void
    ) {
        if let addresses = lookUp(address) { return answer(.success(addresses)) }
        ask(address, answer)
    }

    private func ask(_ address: NodeAddress, _ answer: @escaping (Result<[SocketAddress], IOError>) -> Void) {
        waiting[address, default: []].append(answer)
        guard waiting[address]?.count == 1 else { return }
        resolver.resolve(address.host, port: address.port) { [self] result in
            let sorted = result.map { AddressBook.sorted($0) }
            if case .success(let addresses) = sorted { known[address] = (addresses, loop.now) }
            for answer in waiting.removeValue(forKey: address) ?? [] { answer(sorted) }
        }
    }

    /// The first cached address. If there is none, this starts a lookup and returns nil.
    package func first(of address: NodeAddress) -> SocketAddress? {
        if let first = lookUp(address)?.first {
            if let since = known[address]?.since, loop.now &- since > AddressBook.refreshAfter { ask(address) { _ in } }
            return first
        }
        resolve(address) { _ in }
        return nil
    }

    /// The name may have moved: it is looked up again the next time.
    package func forget(_ address: NodeAddress) { known[address] = nil }

    private func lookUp(_ address: NodeAddress) -> [SocketAddress]? {
        if let number = SocketAddress(ip: address.host, port: address.port) { return [number] }
        return known[address]?.addresses
    }

    package static func sorted(_ addresses: [SocketAddress]) -> [SocketAddress] {
        addresses.filter { $0.family == .ipv4 } + addresses.filter { $0.family == .ipv6 }
    }
}
