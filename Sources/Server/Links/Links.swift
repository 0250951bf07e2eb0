import TorcConnections
import TorcBase
import TorcCluster
import TorcCrypto
import TorcModel
import TorcUV
import TorcWire

/// The connections to all other nodes: exactly one for each pair of nodes.
///
/// Either side may dial. Where both did, the connection that the node with the lower id dialled wins: the
/// other side takes it in place of what it has; the node with the lower id takes one in place of an open one
/// only where that is silent or of an earlier life of the peer.
final class Links {
    static let connectTimeout = Duration.seconds(1)
    private static let handshakeTimeout = Duration.seconds(1)
    private static let redialPatience: Duration = .milliseconds(200)
    /// Well below the time for which slots remember requests (10 s): what was on its way for longer, since packets
    /// were lost, must not arrive any more.
    private static let silenceMax = Duration.seconds(6)
    private static let silenceReplaceable = Duration.milliseconds(500)
    /// Nodes of another protocol dial every second until they are upgraded.
    private static let protocolWarningInterval: Duration = .seconds(60)

    private unowned let owner: any LinksOwner
    private let loop: Loop
    private let book: AddressBook
    private let trust: Trust
    private var open = NodeTable<PeerLink>()
    private var dialers: [NodeID: Dialer] = [:]
    private var seeds: [Dialer] = []
    /// Links that other nodes made, before their handshake is done.
    private var arriving: [ObjectIdentifier: PeerLink] = [:]
    private var unflushed: [PeerLink] = []
    private var checks = AddressChecks()
    private var nextProtocolWarning: Instant = .zero
    private var isClosed = false

    init(loop: Loop, book: AddressBook, trust: Trust, owner: any LinksOwner) {
        self.loop = loop
        self.book = book
        self.trust = trust
        self.owner = owner
    }

    var nodes: [NodeID] { open.sortedNodes }

    func isOpen(to node: NodeID) -> Bool { open[node] != nil }

    func link(to node: NodeID) -> PeerLink? { open[node] }

    /// How long the open link to `node` has been silent; nil: there is none.
    func silence(of node: NodeID) -> Duration? { open[node].map { owner.now.since($0.lastHeard) } }

    /// What waits for the system to take it to `node`; nil: there is no link.
    func unsentBytes(to node: NodeID) -> Int? { open[node]?.unsentBytes }

    /// Whether nobody on the network can read what is sent to `node`.
    func isConfidential(to node: NodeID) -> Bool {
        open[node].map { $0.stream.isEncrypted || $0.stream.remoteAddress?.isLoopback == true } ?? false
    }

    /// Of two secrets, the one that the node at this address is known to accept.
    func secret(for address: NodeAddress) -> RingSecret {
        let keyring = trust.keyring
        guard let other = keyring.other else { return keyring.current }
        return open.values.contains { $0.secret == other && $0.peer?.address == address } ? other : keyring.current
    }

    // MARK: Whom to be connected to

    /// Addresses of nodes yet unknown. Each is dialled until somebody has answered there, also while there are links
    /// to others: where all have moved, those who find each other may not be the whole ring. Afterwards it is
    /// dialled when there is no link to anybody.
    func addSeeds(_ addresses: [NodeAddress]) {
        seeds = addresses.map { Dialer(intended: nil, address: $0) }
    }

    /// An attempt that has been under way for a while may be waiting for a machine that is gone, and is given up.
    func redial(_ node: NodeID) {
        guard open[node] == nil, let dialer = dialers[node] else { return }
        if let link = dialer.link, now.since(link.begunAt) > Links.redialPatience { dialer.link.take()?.abandon() }
        book.forget(dialer.address)
        dialer.hurry()
    }

    func redialSeeds() {
        for seed in seeds { seed.hurry() }
    }

    /// To be connected to for ever, or until `forget`.
    func keep(_ node: NodeID, at address: NodeAddress) {
        if let dialer = dialers[node] {
            guard dialer.address != address else { return }
            dialer.address = address
            dialer.hurry()
        } else {
            dialers[node] = Dialer(intended: node, address: address)
        }
    }

    /// Not dialled any more; an open link stays until the other side ends it.
    func forget(_ node: NodeID) {
        dialers.removeValue(forKey: node)?.link?.abandon()
    }

    /// Closes the open link to `node` without telling the owner.
    func drop(_ node: NodeID) {
        guard let link = open[node] else { return }
        open[node] = nil
        unflushed.removeAll { $0 === link }
        checks.forget(node)
        link.abandon()
    }

    func onTick(_ ticks: TickSchedule) {
        let now = owner.now
        dialAll()
        for record in checks.due(now) { check(record) }
        for link in Array(arriving.values) where now.since(link.begunAt) > Links.handshakeTimeout {
            link.close(fault: "no handshake in time")
        }
        for node in nodes {
            guard let link = open[node] else { continue }
            link.onTick()
            if link.burstBytes > 0, now.since(link.lastHeard) < Links.silenceReplaceable {
                owner.isSending(bytes: link.burstBytes)
            }
            if !trust.keyring.accepts(link.secret) {
                // Its secret was retired. Both sides dial again at once.
                link.flush()
                link.stream.close()
            } else if now.since(link.lastHeard) > Links.silenceMax {
                link.close(fault: "silent for too long")
            } else if ticks.isKeepAliveDue(after: now.since(link.lastSent)) {
                send(.keepAlive, to: node)
            }
        }
    }

    private func dialAll() {
        let now = owner.now
        for node in dialers.keys.sorted() where open[node] == nil {
            if let dialer = dialers[node] { dialIfDue(dialer, now) }
        }
        for seed in seeds where open.isEmpty || !seed.wasReached || seed.isBusy { dialIfDue(seed, now) }
    }

    private func dialIfDue(_ dialer: Dialer, _ now: Instant) {
        if let link = dialer.link {
            if now.since(link.begunAt) > Links.connectTimeout + Links.handshakeTimeout {
                link.close(fault: "no handshake in time")
            }
        } else if !dialer.isResolving, now >= dialer.dueAt, !isClosed {
            dial(dialer)
        }
    }

    private func dial(_ dialer: Dialer) {
        dialer.isResolving = true
        // Members may have moved, all at once: names are looked up anew each time.
        if dialer.intended == nil { book.forget(dialer.address) }
        // Not weakly: one weak reference to an object slows down every retain of it, and each message passes through here.
        book.resolve(dialer.address) { [self] result in
            dialer.isResolving = false
            guard !self.isClosed, dialer.link == nil else { return }
            switch result {
            case .success(let addresses):
                dialer.rest = addresses
                dialer.allRefused = true
                dialer.respondents = []
                dialer.metOthers = false
                dialer.metOtherProtocol = false
                dialer.askedAt = self.owner.now
                self.dialNext(dialer)
            case .failure(let error):
                dialer.fail(now: self.owner.now)
                if dialer.intended == nil {
                    self.owner.seedAnswered([], at: dialer.address, askedAt: self.owner.now)
                }
                self.complain(dialer, error.text)
            }
        }
    }

    private func dialNext(_ dialer: Dialer) {
        guard !dialer.rest.isEmpty else { return }
        let address = dialer.rest.removeFirst()
        let secret = (dialer.triesOtherSecret ? trust.keyring.other : nil) ?? trust.keyring.current
        let stream = trust.keys.connect(loop, to: address, with: secret, timeout: Links.connectTimeout)
        let link = PeerLink(
            stream: stream, secret: secret, isDialled: true, intended: dialer.intended, firstBytes: [], owner: self)
        dialer.link = link
        link.introduce(owner.hello(to: dialer.intended))
    }

    private func dialer(of link: PeerLink) -> Dialer? {
        if let node = link.intended, dialers[node]?.link === link { return dialers[node] }
        return seeds.first { $0.link === link }
    }

    private func complain(_ dialer: Dialer, _ reason: String) {
        guard dialer.lastComplaint != reason else { return }
        dialer.lastComplaint = reason
        let whom = dialer.intended.map { "\($0) at \(dialer.address)" } ?? "\(dialer.address)"
        owner.log.warning("no answer from \(whom): \(reason); trying again")
    }

    // MARK: Where others say that they are

    private func check(_ record: RingRecord) {
        let hello = owner.hello(to: record.node).looking
        let check = AddressCheck(
            of: record, loop, hello: hello, keys: trust.keys, secret: secret(for: record.address),
            clock: { [unowned owner] in owner.now }
        ) { [self] problem in
            guard !isClosed else { return }
            checks.forget(record.node)
            send(.addressReport(AddressReport(address: record.address, problem: problem ?? "")), to: record.node)
            guard let problem else { return }
            owner.log.debug("\(record.node) is not found at \(record.address): \(problem)")
            checks.add(record, at: owner.now + AddressChecks.pause)
        }
        checks.begin(check)
        check.begin(book)
    }

    /// Who joins by this node, or has moved, is tried where it says that it is.
    private func shouldCheck(_ hello: Hello) -> Bool {
        guard !hello.isGateway else { return false }
        if hello.ring == nil { return true }
        return dialers[hello.record.node].map { $0.address != hello.record.address } ?? false
    }

    // MARK: Links that others make

    func accept(_ stream: Stream, firstBytes: [UInt8], secret: RingSecret) {
        guard !isClosed else { return stream.close() }
        let link = PeerLink(
            stream: stream, secret: secret, isDialled: false, intended: nil, firstBytes: firstBytes, owner: self)
        arriving[ObjectIdentifier(link)] = link
        link.begin()
    }

    /// Whether a link dialled by the sender of `hello` may take the place of what is open to it.
    private func mayReplace(_ existing: PeerLink, by hello: Hello) -> Bool {
        if hello.record.node < owner.ownID, !hello.isGateway { return true }
        return owner.now.since(existing.lastHeard) > Links.silenceReplaceable
            || hello.record.incarnation > existing.peer?.incarnation ?? 0
    }

    private func install(_ link: PeerLink, with record: RingRecord, isGateway: Bool) {
        if let old = open[record.node], old !== link {
            open[record.node] = nil
            old.abandon()
            owner.linkClosed(with: record.node)
        }
        open[record.node] = link
        dialers[record.node]?.hurry()
        // Dialling that seed now would only replace this link.
        for seed in seeds where seed.address == record.address { seed.wasReached = true }
        owner.linkOpened(with: record, isGateway: isGateway)
    }

    // MARK: Sending

    func send(_ message: PeerMessage, to node: NodeID) {
        guard let link = open[node] else { return }
        if !unflushed.contains(where: { $0 === link }) { unflushed.append(link) }
        link.send(message)
        if link.isOverfull {
            link.close(fault: "it does not take what it is sent: \(link.unsentBytes) bytes wait")
        }
    }

    /// At the end of a turn: one write for each link.
    func flush() {
        guard !unflushed.isEmpty else { return }
        for link in unflushed {
            if link.sealedBytes > 0 { owner.isSending(bytes: link.unsentBytes) }
            link.flush()
        }
        unflushed.removeAll(keepingCapacity: true)
    }

    /// Ends the links that have unsent messages, and drops those. The links are dialled again.
    func discardUnsent(because reason: String) {
        for link in exchange(&unflushed, with: []) { link.close(fault: reason) }
    }

    /// Ends all links; nothing is dialled or accepted any more.
    func close() {
        flush()
        isClosed = true
        checks.cancelAll()
        for link in arriving.values { link.abandon() }
        for dialer in seeds + Array(dialers.values) { dialer.link?.abandon() }
        for link in open.values { link.abandon() }
        arriving.removeAll()
        open = NodeTable()
    }
}

extension Links: PeerLinkOwner {
    var now: Instant { owner.now }

    func link(_ link: PeerLink, received hello: Hello) {
        arriving[ObjectIdentifier(link)] = nil
        guard trust.keyring.accepts(link.secret) else { return link.abandon() }
        let isAdmitted: Bool = !link.secret.isPlain || owner.admitsPlainLink(with: hello.record)
        var welcome = isAdmitted ? owner.judge(hello) : .refused(reason: LinkKeys.secretNeeded, isFinal: false)
        if case .accepted = welcome, let existing = open[hello.record.node],
            !mayReplace(existing, by: hello)
        {
            welcome = .refused(reason: KnownRefusal.alreadyConnected.rawValue, isFinal: false)
        }
        if case .refused(let reason, let isFinal, _) = welcome, hello.purpose != .look,
            KnownRefusal(reason) != .alreadyConnected
        {
            let line = "refused \(hello.record.node) at \(hello.record.address): \(reason)"
            // Whoever may try again does so, many times.
            if isFinal { owner.log.info(line) } else { owner.log.debug(line) }
        }
        link.answer(welcome, to: hello.record)
        guard case .accepted = welcome else { return }
        let shouldCheck = shouldCheck(hello)
        install(link, with: hello.record, isGateway: hello.isGateway)
        if shouldCheck { checks.add(hello.record, at: now) }
    }

    func link(_ link: PeerLink, receivedHelloOf other: OtherProtocol) {
        arriving[ObjectIdentifier(link)] = nil
        if now >= nextProtocolWarning {
            nextProtocolWarning = now + Links.protocolWarningInterval
            let origin: String = link.stream.remoteAddress.map { " from \($0)" } ?? ""
            owner.log.warning("refused a connection\(origin): \(other.warning(about: ["that node"]))")
        }
        link.answer(other.refusal, to: nil)
    }

    func link(_ link: PeerLink, received welcome: Welcome) {
        guard trust.keyring.accepts(link.secret) else { return link.close(fault: "the secret has just changed") }
        let dialer = dialer(of: link)
        switch welcome {
        case .accepted(let ring, _, let record):
            guard !link.secret.isPlain || owner.admitsPlainLink(with: record) else {
                return link.close(fault: "it has no secret, and is no member")
            }
            if let objection = owner.objection(to: ring, of: record) {
                return link.close(fault: objection)
            }
            dialer?.succeed()
            // While this was under way, the peer with the lower id may have made the link that counts.
            if let existing = open[record.node], !existing.isDialled, record.node < owner.ownID {
                return link.abandon()
            }
            link.open(with: record)
            install(link, with: record, isGateway: false)
        case .refused(let reason, let isFinal, let respondent):
            let isEnrolling: Bool = reason == LinkKeys.secretNeeded && link.stream.remoteAddress.map(owner.secretDemanded) == true
            link.abandon()
            if reason == LinkKeys.secretNeeded { dialer?.triesOtherSecret.toggle() }
            let isConnected = KnownRefusal(reason) == .alreadyConnected
            if isConnected { dialer?.wasReached = true }
            if let dialer { refused(dialer, respondent, because: reason) }
            // Who has no ring has nothing to refuse with: the node says itself what it waits for.
            if isEnrolling || respondent.map({ $0.stand != .inRing }) == true { return }
            // The same again is not said again, but for what may end the node: the first may have come too early.
            // That of another protocol shows in STATUS for as long as it is repeated.
            guard !isConnected, isFinal || OtherProtocol(ofRefusal: reason) != nil || dialer?.lastComplaint != reason else {
                return
            }
            dialer?.lastComplaint = reason
            let whom = dialer.map { $0.intended?.text ?? $0.address.description } ?? "a node"
            owner.refused(
                by: whom, because: reason, isFinal: isFinal, introducedAs: link.ownIncarnation ?? 0)
        }
    }

    /// A name that was given to join by may lead to several nodes, this one among them: all are asked. Where a certain node
    /// was expected, its name leads elsewhere.
    private func refused(_ dialer: Dialer, _ respondent: Respondent?, because reason: String) {
        dialer.link = nil
        if let respondent { dialer.respondents.append(respondent) }
        let known = KnownRefusal(reason)
        if known != .itself { dialer.metOthers = true }
        if OtherProtocol(ofRefusal: reason) != nil { dialer.metOtherProtocol = true }
        guard dialer.intended == nil else {
            book.forget(dialer.address)
            return dialer.fail(now: now)
        }
        if known != .alreadyConnected, !dialer.rest.isEmpty, !isClosed { return dialNext(dialer) }
        seedEnded(dialer)
    }

    private func seedEnded(_ dialer: Dialer) {
        // A node of another protocol may have the ring, so the others behind the same name must not found one.
        let found: [Respondent] = dialer.metOtherProtocol ? [] : dialer.respondents
        if found.isEmpty || dialer.metOthers { dialer.fail(now: now) } else { dialer.findsItself(now: now) }
        owner.seedAnswered(found, at: dialer.address, askedAt: dialer.askedAt)
    }

    func link(_ link: PeerLink, received message: PeerMessage) {
        guard let node = link.peer?.node, open[node] === link else { return }
        // The node may stand still within a turn too, so the turn's time will not do.
        if case .sentAt(let time) = message {
            link.delay.onStamp(time, arrivedAt: TurnClock.read(link.stream.loop))
        } else if message.isTimeSensitive, link.delay.isLate(at: TurnClock.read(link.stream.loop)) {
            owner.receivedLate(message, from: node)
        } else {
            owner.received(message, from: node)
        }
    }

    func link(_ link: PeerLink, receivedPartOfFrame bytes: Int) {
        guard let node = link.peer?.node, open[node] === link else { return }
        owner.receivedPart(ofFrame: bytes, from: node)
    }

    func link(_ link: PeerLink, closed reason: CloseReason, fault: String?) {
        arriving[ObjectIdentifier(link)] = nil
        unflushed.removeAll { $0 === link }
        let words = fault ?? reason.description
        if let node = link.peer?.node, open[node] === link {
            open[node] = nil
            let line = "the link to \(node) ended: \(words)"
            if fault == nil { owner.log.info(line) } else { owner.log.warning(line) }
            owner.linkClosed(with: node)
            checks.forget(node)
            if let dialer = dialers[node], !dialer.isBusy, !isClosed { dial(dialer) }
        } else if let dialer = dialer(of: link) {
            dialEnded(dialer, reason, words)
        } else if let fault {
            owner.log.warning("a connection of a node ended in its handshake: \(fault)")
        }
    }

    private func dialEnded(_ dialer: Dialer, _ reason: CloseReason, _ words: String) {
        dialer.link = nil
        if !reason.isRefusal { dialer.allRefused = false }
        if !dialer.rest.isEmpty, !isClosed { return dialNext(dialer) }
        if reason.isReset, dialer.intended != nil, !isClosed, dialer.shouldInsist() { return dial(dialer) }
        if !dialer.allRefused { dialer.triesOtherSecret.toggle() }
        guard dialer.intended != nil else {
            if dialer.respondents.isEmpty, !dialer.metOtherProtocol { complain(dialer, words) }
            return seedEnded(dialer)
        }
        dialer.fail(now: now, delayMax: dialer.allRefused ? Dialer.longestDelayAfterRefusal : Dialer.longestDelay)
        if let node = dialer.intended, reason.isOfTLS, let address = book.first(of: dialer.address) {
            owner.secretMissing(of: node, at: address)
        }
        book.forget(dialer.address)
        complain(dialer, words)
        if let node = dialer.intended, dialer.allRefused, open[node] == nil {
            owner.connectionRefused(by: node)
        }
    }
}

extension CloseReason {
    fileprivate var isReset: Bool {
        guard case .failed(let error) = self else { return false }
        return error.isConnectionReset
    }

    fileprivate var isOfTLS: Bool {
        guard case .failed(let error) = self else { return false }
        return error.isOfTLS
    }

    /// The machine is there and nothing listens on the port.
    fileprivate var isRefusal: Bool {
        guard case .failed(let error) = self else { return false }
        return error.isConnectionRefused
    }
}
