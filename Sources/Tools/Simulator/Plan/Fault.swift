/// One thing that goes wrong. Nodes go by their number; what makes no sense at its moment is left out, so
/// that any part of a plan is a plan.
package enum Fault: Equatable, Sendable {
    /// - Parameter effects: how many more things the process still does; nil: it ends between two turns.
    case crash(Int, afterEffects: Int?)
    /// - Parameter isSilent: nobody hears of its end, as when the machine is gone.
    case power(Int, isSilent: Bool)
    /// Every machine at once.
    case powerAll
    case restart(Int)
    case restartAll
    case wipe(Int)
    /// Who has left gets an empty disk, with which it may join anew: no copy is lost.
    case renew(Int)
    /// A copy of its folder is made.
    case backUp(Int)
    /// The process ends, and starts again with what the latest copy of its folder has.
    case putBack(Int)
    /// A copy of its folder starts on another machine, beside it.
    case clone(Int)
    case move(Int)
    case pause(Int, for: Duration)
    /// Nothing passes from the one to the other.
    case clog(from: Int, to: Int)
    case unclog(from: Int, to: Int)
    /// Both ways between the node and all others.
    case isolate(Int)
    /// Both ways between every node of `side` and every other but the bridge.
    case split(side: [Int], bridge: Int?)
    case healAll
    case breakConnection(Int, Int)
    case slowWay(from: Int, to: Int, factor: Int)
    /// A fifth of the packets that the node sends are lost.
    case losePackets(Int, for: Duration)
    /// Packets above 1,400 bytes neither reach nor leave the node.
    case loseLargePackets(Int, for: Duration)
    case jumpClock(Int, by: Duration, isBack: Bool)
    /// Of one machine only, whichever is first.
    case missetClock(Int, by: Duration, isBack: Bool)
    case drift(Int, partsPerMillion: Int)
    /// The next syncs of the disk take at least this long.
    case stallDisk(Int, for: Duration)
    case failDisk(Int)
    /// The node finds no room for more data for so long.
    case fillDisk(Int, for: Duration)
    case join(Int)
    case leave(Int)
    case stop(Int)
    case forget(Int, by: Int)
    /// So many machines of that slot are gone for ever that it has no majority; an operator sees to it.
    case maim(slot: Int, from: Int, by: Int)
    case rot(Int, draw: UInt64)
    /// An operator wants so many copies of each key.
    case replicas(Int, by: Int)
    /// An operator has that node lead a slot, or leaves it to the ring again.
    case pin(slot: Int, to: Int?, by: Int)
    /// An operator drains that node, or ends that.
    case drain(Int, isDrained: Bool, by: Int)
    /// An operator sets `sharding=auto`.
    case convert(by: Int)
}

extension Fault {
    /// Whether it only undoes other faults.
    var isRecovery: Bool {
        switch self {
        case .restart, .restartAll, .unclog, .healAll: true
        default: false
        }
    }
}
