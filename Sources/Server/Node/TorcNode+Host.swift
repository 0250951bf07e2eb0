import Glibc
import TorcBase
import TorcCluster
import TorcConnections
import TorcMembership
import TorcModel
import TorcStorage
import TorcStore
import TorcUV
import TorcWire

/// What the decisions of a node are carried out with.
extension TorcNode: NodeHost {
    func send(_ message: PeerMessage, to node: NodeID) { links.send(message, to: node) }

    func unsentBytes(to node: NodeID) -> Int { links.unsentBytes(to: node) ?? 0 }

    func keepLink(to node: NodeID, at address: NodeAddress) { links.keep(node, at: address) }

    func forgetLink(to node: NodeID) { links.forget(node) }

    func redial(_ node: NodeID) { links.redial(node) }

    func redialSeeds() { links.redialSeeds() }

    func dropLink(to node: NodeID) { links.drop(node) }

    func silence(of node: NodeID) -> Duration? { links.silence(of: node) }

    func readClock() -> Instant { TurnClock.read(loop) }

    var processorTime: Duration {
        var time: timespec = timespec()
        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }

    func remember(ring: RingID, incarnation: UInt64) throws(StoreError) {
        do throws(DataFolderError) {
            try identity.folder?.remember(ring: ring, layout: ringNode.layout, incarnation: incarnation)
        } catch {
            throw StoreError(error.message)
        }
    }

    func replaceDisk(of ring: RingID) throws(StoreError) {
        do throws(DataFolderError) {
            try identity.folder?.replaceDisk(of: ring)
        } catch {
            throw StoreError(error.message)
        }
    }

    func discardRing(toJoin address: NodeAddress) throws(StoreError) {
        do throws(DataFolderError) { try identity.folder?.discard() } catch { throw StoreError(error.message) }
        nextSeed = address
    }

    func computeTargets(of ring: Ring, _ rules: PlacementRules) {
        // It keeps the node until it is done, at the latest where the loop closes: once there is a weak reference to an object,
        // each count of its references takes a detour, and those to the node are counted with every request.
        Work(loop).run({ Targets(ring: ring, rules) }) { [self] targets in
            guard ringNode.phase != .over else { return }
            log.debug("targets \(targets.ringDigest) of \(targets.members.count) nodes")
            _ = now
            ringNode.onTargets(targets)
        }
    }

    func compute<Result: Sendable>(_ work: @escaping @Sendable () -> Result, _ take: @escaping (Result) -> Void) {
        Work(loop).run(work) { [self] result in
            guard ringNode.phase != .over else { return }
            _ = now
            take(result)
        }
    }

    func nodeIsReady(activeNodes: Int) {
        Logger.emit(
            "torc-node \(identity.node) ready on \(boundAddress), ring of \(activeNodes)", to: STDOUT_FILENO)
    }

    func nodeStays() { Signal.forgetFirst() }

    func nodeEnded(code: Int32) {
        links.flush()
        // Answers of a turn whose writes could not be kept must not leave.
        if store.failure == nil, ringNode.replicator.failure == nil { clients.flush() }
        links.close()
        loop.stop()
    }

    func note(_ notice: Notice) {
        switch notice {
        case .info(let text): log.info(text)
        case .warning(let text): log.warning(text)
        case .error(let text), .contradiction(let text): log.error(text)
        }
    }
}
