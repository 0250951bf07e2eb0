import TorcCrypto
import TorcModel
import TorcRedisServer
import TorcUV

/// Checks the flags of the Sentinel port and the read-only port, and opens them.
extension Startup {
    /// A look-up runs the loop, so it comes before any socket listens: a connection that nobody takes over would be closed.
    /// - Returns: none if the node has no Sentinel port.
    func resolveSentinelAddress() throws(StartError) -> [SocketAddress] {
        let sentinel: SentinelOptions = options.sentinel
        if let text = sentinel.clientAddress { _ = try Self.advertised(text, of: "-client-addr") }
        if let text = sentinel.advertise { _ = try Self.advertised(text, of: "-sentinel-advertise") }
        guard let text = sentinel.address else { return [] }
        guard Set(sentinel.names.map(\.name)).count == sentinel.names.count else {
            throw StartError("-sentinel-name has a name twice: each stands for one database", code: StartError.badUsage)
        }
        guard !sentinel.tlsOnly || trust.certificates != nil else {
            throw StartError("-sentinel-tls-only needs -tls-cert and -tls-key", code: StartError.badUsage)
        }
        return try resolve(Self.address(text, of: "-sentinel-addr"), of: "-sentinel-addr")
    }

    func listenAsSentinel(on addresses: [SocketAddress]) throws(StartError) -> [Listener] {
        guard let text = options.sentinel.address else { return [] }
        do throws(IOError) {
            return try NodeSockets.open(loop, on: addresses, withDatagrams: false) {
                log.info("-sentinel-addr \(text): \($0.text); left out")
            }.listeners
        } catch {
            throw StartError("-sentinel-addr \(text): \(error.text)")
        }
    }

    /// - Returns: none if the node has no read-only port.
    func listenAsReplica(beside sockets: NodeSockets) throws(StartError) -> [Listener] {
        var port: UInt16 = 0
        if case .fixed(let number) = options.readOnlyPort {
            port = number
        } else if options.readOnlyAdvertise != nil {
            throw StartError("-readonly-advertise needs a number in -readonly-port", code: StartError.badUsage)
        } else if options.readOnlyPort == .off || options.sentinel.address == nil {
            return []
        }
        let addresses: [SocketAddress] = sockets.listeners.map { $0.address.with(port: port) }
        do throws(IOError) {
            return try NodeSockets.open(loop, on: addresses, withDatagrams: false) { _ in }.listeners
        } catch {
            guard port == 0 else { throw StartError("-readonly-port \(port): \(error.text)") }
            log.warning("this node has no read-only port: \(error.text); choose one with -readonly-port")
            return []
        }
    }

    /// - Parameters:
    ///   - announced: where other nodes reach this one.
    ///   - sentinel: the first address of the Sentinel port.
    ///   - readOnly: the first address of the read-only port.
    func clientAddresses(announced: NodeAddress, sentinel: SocketAddress?, readOnly: SocketAddress?) throws(StartError)
        -> ClientAddresses
    {
        func given(_ text: String?, _ flag: String) throws(StartError) -> NodeAddress? {
            try text.map { text throws(StartError) in try Self.advertised(text, of: flag) }
        }
        let data: NodeAddress = try given(options.sentinel.clientAddress, "-client-addr") ?? announced
        var addresses: ClientAddresses = ClientAddresses(data: data)
        if let sentinel {
            let told: NodeAddress =
                try given(options.sentinel.advertise, "-sentinel-advertise")
                ?? NodeAddress(host: sentinel.isLoopback ? sentinel.ip : data.host, port: sentinel.port)
            let login: String = options.sentinel.password == nil ? "without a password" : "with a password"
            log.info("answers as a Sentinel on \(sentinel) \(login); clients are told \(data) for data and \(told) for Sentinel")
            addresses.sentinel = told
        }
        if let readOnly {
            let told: NodeAddress =
                try given(options.readOnlyAdvertise, "-readonly-advertise") ?? NodeAddress(host: data.host, port: readOnly.port)
            log.info("answers as a replica on \(readOnly); clients are told \(told)")
            (addresses.readOnly, addresses.isReadOnlyAutomatic) = (told, options.readOnlyPort == .auto)
        }
        return addresses
    }
}
