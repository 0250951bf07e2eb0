import Glibc
import TorcCluster
import TorcConnections
import TorcModel
import TorcStorage
import TorcStore
import TorcUV

/// Opens and checks everything that a node needs, in the order in which mistakes are cheapest to tell.
struct Startup {
    let options: NodeOptions
    let log: Logger
    let loop: Loop
    let descriptors: Descriptors
    let trust: Trust

    /// Runs a node with these options until it ends.
    /// - Returns: the exit code.
    static func run(_ options: NodeOptions) -> Int32 {
        var options: NodeOptions = options
        // A configuration file that all machines share may name a data folder.
        if options.role == .gateway { options.storage = .memory }
        Signal.ignoreBrokenPipe()
        // The data folder holds password hashes and secrets.
        umask(0o077)
        // Until the node listens to them.
        for (number, _) in TorcNode.hints { Signal.ignore(number) }
        let descriptors = Descriptors(
            limit: raiseDescriptorLimit(), isOnDisk: options.storage == .rocksdb, hasSentinel: options.sentinel.address != nil)
        let log = Logger(level: options.logLevel, format: options.logFormat)
        do throws(StartError) {
            options.password = try readPassword(options)
            options.sentinel.password = try readPassword(in: options.sentinel.passwordFile, of: "-sentinel-password-file")
            let trust = Trust(try readKeyring(options))
            while true {
                let loop = try make { () throws(IOError) in try Loop() }
                defer { loop.close() }
                let code = try Startup(options: options, log: log, loop: loop, descriptors: descriptors, trust: trust).run(
                    &options)
                guard code == RingNode.startsAnew else { return code }
            }
        } catch {
            Logger.emit("torc-node: \(error.message)", to: STDERR_FILENO)
            return error.code
        }
    }

    /// - Parameter next: the options of a further start in this process, which finds the same folder and takes the same port.
    private func run(_ next: inout NodeOptions) throws(StartError) -> Int32 {
        try checkOutputBuffer()
        try checkLayout()
        try checkRole()
        try checkDescriptors()
        let seeds = try options.join.map { text throws(StartError) in try Startup.address(text, of: "-join") }
        let advertised = try options.advertise.map { text throws(StartError) in try Startup.advertised(text, of: "-advertise") }
        let wanted = try Startup.address(options.address, of: "-addr")
        trust.certificates = try Certificates(options, loop, log: log)
        let sentinelAddresses: [SocketAddress] = try resolveSentinelAddress()
        let sockets = try listen(on: wanted)
        let sentinelListeners: [Listener] = try listenAsSentinel(on: sentinelAddresses)
        let readOnlyListeners: [Listener] = try listenAsReplica(beside: sockets)
        let identity = try openIdentity(port: sockets.address.port)
        defer { identity.folder?.close() }
        if let folder = identity.folder { try loadSecrets(from: folder.path) }
        // The folder may hold a change that was interrupted while nodes without a secret were still accepted.
        try checkExposure(of: sockets.listeners.map(\.address))
        next.resetsUsers = false
        next.data = identity.folder?.path ?? next.data
        next.address = NodeAddress(host: wanted.host, port: sockets.address.port).description
        let wakeup = WakeupRelay()
        let store = try openStore(identity, wakeup)
        let announcement =
            advertised.map { Announcement(advertised: $0, boundTo: sockets.address) }
            ?? Announcement.following(wanted, boundTo: sockets.address, machine: machine)
        if options.role != .gateway { announcement.tell(log) }
        let node = TorcNode(
            options: options, log: log, loop: loop, identity: identity, address: announcement.address,
            sockets: sockets, store: store, descriptors: descriptors, trust: trust,
            clientAddresses: try clientAddresses(
                announced: announcement.address, sentinel: sentinelListeners.first?.address,
                readOnly: readOnlyListeners.first?.address),
            sentinelListeners: sentinelListeners, readOnlyListeners: readOnlyListeners)
        defer { (store as? DiskStore)?.close() }
        try Startup.make { () throws(IOError) in
            wakeup.set(try Wakeup(loop) { [unowned node] in node.onDurable() })
            if let sync = node.directSync {
                _ = try EventWatcher(loop, descriptor: sync.completions) { [unowned node] in
                    sync.finish()
                    node.onDurable()
                }
            }
            try node.listenToSignals()
        }
        try node.usePasswordFile()
        try begin(node, seeds: seeds)
        node.tellProtection()
        node.clients.access.onChange = { [unowned node] in node.tellProtection() }
        let code = node.run()
        if options.role == .gateway { next.join = gatewaySeeds(after: node) }
        if let seed = node.nextSeed {
            next.join = [seed.description] + options.join
            trust.forgetChanges()
        }
        node.links.close()
        node.clients.closeAll()
        // Streams that nobody has taken over yet tell the node that they close.
        withExtendedLifetime(node) { loop.close() }
        Signal.endOnNext(of: TorcNode.endings)
        return code
    }

    // MARK: The ring

    private func begin(_ node: TorcNode, seeds: [NodeAddress]) throws(StartError) {
        guard options.role != .gateway else { return node.links.addSeeds(seeds) }
        if try Startup.make({ () throws(StoreError) in try node.ringNode.isAstray() }) { return }
        if node.ringNode.ringID != nil {
            try Startup.make { () throws(StoreError) in try node.ringNode.resume(hasSeeds: !seeds.isEmpty) }
            node.links.addSeeds(seeds)
        } else if !seeds.isEmpty {
            log.info("node \(node.identity.node) on \(node.boundAddress) joins a ring")
            try Startup.make { () throws(StoreError) in try node.ringNode.join(by: seeds) }
            node.links.addSeeds(seeds)
        } else if options.role == .reader {
            throw StartError("a reader needs a ring to read from: name one of its nodes with -join", code: StartError.badUsage)
        } else {
            node.foundRing()
            // A ring to which this address belongs dials it within that time.
            node.clients.pauses.hold(for: Dialer.longestDelayAfterRefusal + TickSchedule.idleInterval)
            if let failure = node.store.failure { throw StartError(failure.message) }
        }
    }

    // MARK: Sockets

    private func listen(on wanted: NodeAddress) throws(StartError) -> NodeSockets {
        let addresses = try resolve(wanted, of: "-addr")
        if addresses.contains(where: \.lacksInterface) {
            throw StartError(
                "-addr \(options.address): say on which interface, such as [\(wanted.host)%eth0]:\(wanted.port)",
                code: StartError.badUsage)
        }
        try checkExposure(of: addresses)
        return try Startup.make { () throws(IOError) in
            try NodeSockets.open(loop, on: addresses, withDatagrams: options.role != .gateway) {
                log.info("-addr \(options.address): \($0.text); left out")
            }
        }
    }

    /// All addresses that a name has here, in the order in which others try them.
    func resolve(_ address: NodeAddress, of flag: String) throws(StartError) -> [SocketAddress] {
        switch lookUp(address.host, port: address.port) {
        case .success(let addresses): return AddressBook.sorted(addresses)
        // Not bad usage, even if the name is unknown: a new machine's DNS record may appear later.
        case .failure(let error): throw StartError("\(flag) \(address): \(error.text)")
        }
    }

    /// Runs the loop for the look-up alone.
    /// - Parameter limit: how long it may take; nil: as long as the system tries.
    private func lookUp(_ host: String, port: UInt16, within limit: Duration? = nil) -> Result<[SocketAddress], IOError> {
        if let number = SocketAddress(ip: host, port: port) { return .success([number]) }
        var found: Result<[SocketAddress], IOError>?
        var isWaiting = true
        let timer = Timer(loop) { [loop] in loop.stop() }
        if let limit { timer.start(after: limit) }
        Resolver(loop).resolve(host, port: port) { [loop] result in
            // A late answer must not stop the loop of the node, which runs by then.
            guard isWaiting else { return }
            found = result
            loop.stop()
        }
        loop.run()
        isWaiting = false
        timer.close()
        return found ?? .failure(IOError(0, saying: "no answer about \(host)"))
    }

    private func machine() -> Announcement.Machine {
        let name = Startup.hostName()
        let addresses = (try? lookUp(name, port: 0, within: Startup.ownNamePatience).get()) ?? []
        return Announcement.Machine(
            name: name, addresses: addresses, interfaces: NetworkInterface.all.map { ($0.name, $0.address) })
    }

    /// A machine whose name servers do not answer starts all the same.
    private static let ownNamePatience = Duration.seconds(2)

    static func advertised(_ text: String, of flag: String) throws(StartError) -> NodeAddress {
        let address = try address(text, of: flag)
        let users: String = flag == "-advertise" ? "other nodes" : "clients"
        guard SocketAddress(ip: address.host, port: address.port)?.isUnspecified != true else {
            throw StartError(
                "\(flag) \(text): nobody can connect to that; say the address or name that \(users) use",
                code: StartError.badUsage)
        }
        return address
    }

    static func address(_ text: String, of flag: String) throws(StartError) -> NodeAddress {
        guard let address = NodeAddress(text) else {
            throw StartError(
                "\(flag) \(text): not an address host:port, such as localhost:8081", code: StartError.badUsage)
        }
        return address
    }

    private static func hostName() -> String {
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: 256) { buffer in
            guard let base = buffer.baseAddress, gethostname(base, 255) == 0 else { return "localhost" }
            buffer[255] = 0
            return String(cString: base)
        }
    }

    // MARK: Disk

    private func openIdentity(port: UInt16) throws(StartError) -> Identity {
        let id = try options.id.map { text throws(StartError) in
            guard let id = NodeID(text) else {
                throw StartError(
                    "-id \(text): not a name of 1 to \(NodeID.lengthMax) letters, digits, '.', '_' and '-'",
                    code: StartError.badUsage)
            }
            return id
        }
        guard options.role != .gateway else { return Identity(inMemory: try Startup.gatewayID(prefix: id)) }
        switch options.storage {
        case .memory:
            let made = NodeID("node-" + String(UInt64.random(in: 1 ... .max), radix: 36))
            guard let node = id ?? made else { throw StartError("no id for the node; give -id") }
            return Identity(inMemory: node)
        case .rocksdb:
            return try Startup.make { () throws(DataFolderError) in
                Identity(
                    folder: try DataFolder(
                        at: options.dataPath(port: port), node: id, version: NodeOptions.version))
            }
        }
    }

    private func openStore(_ identity: Identity, _ wakeup: WakeupRelay) throws(StartError) -> any Store {
        let memoryBytes = options.memoryBytes > 0 ? options.memoryBytes : Memory.available / 4 * 3
        guard let folder = identity.folder else { return MemoryStore(bytesMax: memoryBytes) }
        return try Startup.make { () throws(StoreError) in
            try DiskStore(
                in: folder, policy: options.fsync, memoryBytesMax: memoryBytes,
                openTablesMax: descriptors.tablesMax, syncsDirectly: true, wake: { wakeup.wake() })
        }
    }

    // MARK: Small things

    /// - Returns: how many files and connections this process may open.
    private static func raiseDescriptorLimit() -> Int {
        let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        var limit = rlimit()
        guard getrlimit(resource, &limit) == 0 else { return 1_024 }
        let allowed = limit.rlim_cur
        limit.rlim_cur = limit.rlim_max
        return Int(clamping: setrlimit(resource, &limit) == 0 ? limit.rlim_max : allowed)
    }

    private func checkOutputBuffer() throws(StartError) {
        let least = ClientLimits.outputBytesMin
        guard options.outputBufferBytes == 0 || options.outputBufferBytes >= least else {
            throw StartError(
                "-output-buffer must be at least \(least >> 20)MiB: one value may have as much", code: StartError.badUsage)
        }
    }

    private func checkRole() throws(StartError) {
        if options.role == .gateway { try checkGatewayOptions() }
        guard options.role == .reader, options.maxLag < .seconds(1) else { return }
        throw StartError(
            "-max-lag must be at least 1s: a reader learns twice a second how far behind it is", code: StartError.badUsage)
    }

    private func checkDescriptors() throws(StartError) {
        guard let warning = descriptors.warning(nodes: 1) else { return }
        guard descriptors.clientsMax(nodes: 1) > 0 else { throw StartError(warning) }
        log.warning(warning)
    }
}

extension Startup {
    /// What goes wrong while the node is made ends it with one line.
    fileprivate static func make<Value>(_ body: () throws(IOError) -> Value) throws(StartError) -> Value {
        do throws(IOError) { return try body() } catch { throw StartError(error.text) }
    }
    fileprivate static func make<Value>(_ body: () throws(StoreError) -> Value) throws(StartError) -> Value {
        do throws(StoreError) { return try body() } catch { throw StartError(error.message) }
    }
    fileprivate static func make<Value>(
        _ body: () throws(DataFolderError) -> Value
    ) throws(StartError) -> Value {
        do throws(DataFolderError) { return try body() } catch { throw StartError(error.message) }
    }
}
