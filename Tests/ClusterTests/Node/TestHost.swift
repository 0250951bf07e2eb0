import TorcBase
import TorcInterface
import TorcModel
import TorcProcedures
import TorcRequests
import TorcTestShards
import TorcTestStore
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcReplication
@testable import TorcCoordination
@testable import TorcMembership
@testable import TorcStore

/// One node with a place in memory: it keeps what the node says and does for `TestNodes` to carry out.
final class TestHost: NodeHost, Replies {
    let settings: NodeSettings
    let store: TestStore
    private(set) var node: RingNode?
    /// What the data folder would say.
    private(set) var remembered: (ring: RingID, incarnation: UInt64)?
    var rememberFailure: StoreError?

    private(set) var notices: [String] = []
    private(set) var readyIn: Int?
    /// Whether it held all that it should when it said that it is ready.
    private(set) var wasWhole = false
    private(set) var exitCode: Int32?
    private(set) var answers: [UInt64: Outcome] = [:]
    var servers: [UInt64: NodeID] = [:]
    private(set) var answeredTwice: [UInt64] = []
    var hasLaterCommands = false
    private(set) var wanted: [NodeID: NodeAddress] = [:]
    var seeds: [NodeAddress] = []
    /// How far its clock is ahead of the true time, in milliseconds.
    var clockError: Int64 = 0
    /// What does not get away to anybody.
    var unsentBytes = 0
    var messages: [(message: PeerMessage, to: NodeID)] = []
    var packets: [(bytes: [UInt8], to: NodeAddress)] = []

    /// - Parameter store: of an earlier life.
    init(
        _ settings: NodeSettings, store: TestStore = TestStore(),
        remembered: (ring: RingID, incarnation: UInt64)? = nil
    ) {
        self.settings = settings
        self.store = store
        self.remembered = remembered
    }

    var id: NodeID { settings.member.node }
    var isRunning: Bool { node != nil && exitCode == nil }
    var ringRecords: [RingRecord] { node?.ring.records ?? [] }

    func start(seed: UInt64, now: Instant) {
        store.advance(to: now)
        node = RingNode(
            settings, store: store, host: self, replies: self, ring: remembered?.ring,
            incarnation: remembered?.incarnation ?? 0, seed: seed, origin: seed, now: now)
        node?.service.runState.runner = CommandRunner()
    }

    /// The process is no more; what was not synced is lost.
    func kill() {
        node = nil
        store.crash { _ in 0 }
    }

    // MARK: NodeHost

    /// How far the clock has moved on since the turn began.
    var timeIntoTurn = Duration.zero

    func readClock() -> Instant { (node?.now ?? .zero) + timeIntoTurn }

    func unsentBytes(to node: NodeID) -> Int { unsentBytes }

    /// Hears of each message that leaves.
    var onSend: ((PeerMessage) -> Void)?

    func send(_ message: PeerMessage, to node: NodeID) {
        onSend?(message)
        messages.append((message, node))
    }
    func sendPacket(_ bytes: [UInt8], to address: NodeAddress) { packets.append((bytes, address)) }
    func keepLink(to node: NodeID, at address: NodeAddress) { wanted[node] = address }
    func forgetLink(to node: NodeID) { wanted[node] = nil }
    /// Links of tests break, but they never fall silent, so none is replaced by a relayed one.
    func silence(of peer: NodeID) -> Duration? { node?.linkedNodes.contains(peer) == true ? .zero : nil }
    func dropLink(to node: NodeID) {}

    /// Who drives many nodes may compute each table once.
    var makeTargets: (Ring, PlacementRules) -> Targets = { Targets(ring: $0, $1) }

    /// The tables take long: these are asked for.
    var delaysTargets = false
    private(set) var targetsAskedFor: [Ring] = []

    func computeTargets(of ring: Ring, _ rules: PlacementRules) {
        if delaysTargets { return targetsAskedFor.append(ring) }
        node?.onTargets(makeTargets(ring, rules))
    }

    /// The oldest that was asked for is there.
    func endTargets() {
        guard !targetsAskedFor.isEmpty else { return }
        node?.onTargets(makeTargets(targetsAskedFor.removeFirst(), PlacementRules(replicas: settings.replicas)))
    }

    func nodeIsReady(activeNodes: Int) {
        readyIn = activeNodes
        wasWhole = node?.replicator.reporter.holdsItsTargets(of: settings.slots ?? []) == true
    }

    func nodeEnded(code: Int32) { exitCode = code }

    func discardRing(toJoin address: NodeAddress) { remembered = nil }

    func replaceDisk(of ring: RingID) throws(StoreError) { remembered = (ring, 0) }

    func remember(ring: RingID, incarnation: UInt64) throws(StoreError) {
        if let rememberFailure { throw rememberFailure }
        remembered = (ring, incarnation)
    }

    func note(_ notice: Notice) {
        switch notice {
        case .info(let text), .warning(let text), .error(let text), .contradiction(let text): notices.append(text)
        }
    }

    // MARK: Replies

    /// What GETs have found that is to be confirmed, with the token that it will be confirmed by.
    private var found: [UInt64: (first: UInt64, Outcome)] = [:]
    private(set) var confirmed: [UInt64] = []

    /// GETs, one behind the other as a pipeline has them.
    /// - Returns: how many were read here and wait for a confirmation.
    func readTogether(_ keys: [[UInt8]], at consistency: Consistency = .quorum, token: UInt64) -> Int {
        let before = found.count
        take(keys.map { ($0, nil) }, at: consistency, token: token)
        return found.count - before
    }

    /// SETs of one turn, each in an entry of its own. `SharedWriteTests` has those that share one.
    /// - Returns: how many this node has entered in its log.
    func writeTogether(
        _ pairs: [(key: [UInt8], value: [UInt8])], at consistency: Consistency = .quorum, token: UInt64
    ) -> Int {
        let slots = Set(pairs.compactMap { node?.replicator.shard(of: Slot(key: $0.key)).firstSlot })
        let entered = { [unowned self] in slots.reduce(0) { $0 + Int(node?.replicator.replica($1).log.position.sequence ?? 0) } }
        let before = entered()
        for (index, pair) in pairs.enumerated() {
            take([(pair.key, pair.value)], at: consistency, token: token + UInt64(index))
            node?.coordinator.runOwnWrites()
        }
        return entered() - before
    }

    /// SETs, and GETs where there is no value, one behind the other as a pipeline has them.
    func take(
        _ pairs: [(key: [UInt8], value: [UInt8]?)], in slot: Slot? = nil, at consistency: Consistency = .quorum, token: UInt64
    ) {
        let bytes = pairs.flatMap { $0.key + ($0.value ?? []) }
        bytes.withUnsafeBytes { bytes in
            var end = 0
            func next(_ count: Int) -> UnsafeRawBufferPointer {
                end += count
                return UnsafeRawBufferPointer(rebasing: bytes[(end - count)..<end])
            }
            let views = pairs.map { key, value in
                let place = next(key.count)
                let kind = value.map { RequestView.Kind.set(next($0.count)) } ?? .get
                return RequestView(kind, slot: slot ?? Slot(key: key), key: place, consistency: consistency)
            }
            var (first, index) = (UInt64?.none, token)
            let count = views.withUnsafeBufferPointer {
                node?.coordinator.submitInPlace($0, token: token) { _, reception in
                    switch reception {
                    case .answered(let answer): complete(index, with: Outcome(answer), servedBy: id)
                    case .unconfirmed(let answer):
                        first = first ?? index
                        found[index] = (first ?? index, Outcome(answer))
                    case .underWay: break
                    }
                    index += 1
                    return true
                }
            }
            XCTAssertEqual(count, pairs.count)
            XCTAssertEqual(index, token + UInt64(pairs.count), "each is heard of once")
        }
    }

    func confirm(_ token: UInt64) {
        confirmed.append(token)
        for (other, item) in found where item.first == token {
            found[other] = nil
            complete(other, with: item.1, servedBy: id)
        }
    }

    func discardPieces(ofReplyTo token: UInt64) -> Bool { !hasLaterCommands }

    func complete(_ token: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        found[token] = nil
        servers[token] = server
        if answers.updateValue(outcome, forKey: token) != nil { answeredTwice.append(token) }
    }
}

extension RingNode {
    func submit(
        _ operation: TorcRequests.Operation, key: [UInt8], slot: Slot? = nil, consistency: Consistency, token: UInt64,
        request: ClientRequest? = nil
    ) {
        coordinator.submit(operation, key: key, slot: slot, consistency: consistency, token: token, request: request)
    }
}
