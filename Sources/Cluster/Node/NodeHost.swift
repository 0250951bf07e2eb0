import TorcBase
import TorcMembership
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

/// What a node of the ring has others do: `torc-node` with sockets and files, the simulator in virtual time.
package protocol NodeHost: Outbox {
    /// One datagram, which may be lost.
    func sendPacket(_ bytes: [UInt8], to address: NodeAddress)

    /// Keeps one connection to `node` open from now on: dials `address` whenever there is none.
    func keepLink(to node: NodeID, at address: NodeAddress)

    /// Dials `node` no more; an open connection stays until the other side ends it.
    func forgetLink(to node: NodeID)

    /// Dials `node` at the next tick if there is no connection to it, whatever its backoff.
    func redial(_ node: NodeID)
    /// Dials the addresses of the `-join` list at the next tick, whatever their backoff.
    func redialSeeds()

    /// Closes the connection to `node`, if there is one, without calling `RingNode.onLinkClosed`. The node is dialled again.
    func dropLink(to node: NodeID)

    /// For how long no byte has arrived on the connection to `node`; nil: there is none.
    func silence(of node: NodeID) -> Duration?

    /// The monotonic clock as it is at this moment, which may be later than the time of the turn.
    func readClock() -> Instant

    /// The processor time that the process has used so far. The loop waits for other threads too, such as a script's.
    var processorTime: Duration { get }

    /// Puts what this node is on disk, synced, before it returns.
    /// - Parameter ring: the ring that it is of from now on.
    func remember(ring: RingID, incarnation: UInt64) throws(StoreError)

    /// Gives the data folder another disk id, of `ring` and without a start, synced; what is in it stays.
    func replaceDisk(of ring: RingID) throws(StoreError)

    /// Has the next start begin with an empty data folder, and join the ring at `address`.
    func discardRing(toJoin address: NodeAddress) throws(StoreError)

    /// Computes the table of targets, at once or beside the node, and gives it to `RingNode.onTargets`. With many nodes that
    /// takes longer than clients should wait. Not asked again before that has been called.
    func computeTargets(of ring: Ring, _ rules: PlacementRules)

    /// Does work that takes long, at once or beside the node, and gives `take` what came of it.
    func compute<Result: Sendable>(_ work: @escaping @Sendable () -> Result, _ take: @escaping (Result) -> Void)

    /// The node holds, completely, everything that it should hold.
    func nodeIsReady(activeNodes: Int)

    /// The node was about to leave, and stays: a signal that had it leave is over.
    func nodeStays()

    /// The node has come to its end: it is to be driven no more, and the process exits with `code`, or begins anew where that is
    /// `RingNode.startsAnew`.
    func nodeEnded(code: Int32)

    /// What the process around the node has to say in STATUS: its connections and their limits, what an operator should know.
    var condition: StatusNotes { get }

    /// For the operator.
    func note(_ notice: Notice)
}

extension NodeHost {
    package var condition: StatusNotes { StatusNotes() }

    package var processorTime: Duration { .zero }

    package func nodeStays() {}

    package func redial(_ node: NodeID) {}
    package func redialSeeds() {}

    package func compute<Result: Sendable>(_ work: @escaping @Sendable () -> Result, _ take: @escaping (Result) -> Void) {
        take(work())
    }
}
