import TorcEngine
import TorcModel

/// What runs this node's procedures, and why the latest one was given up.
package final class RunState {
    /// Nil if this node runs no commands.
    package var runner: (any ProcedureRunner)?
    /// True once this turn has taken so long that peers must be heard before another procedure runs.
    package var isTurnLong: () -> Bool = { false }
    /// A command of this slot has just used up its share of the turn, so its request need not be tried on the loop again.
    private(set) var overrun: Slot?
    /// The procedure that has just run was given up, because it needs this.
    var awaited: Awaited?

    var isAwaiting: Bool { awaited != nil }

    func noteOverrun(in slot: Slot) { overrun = slot }
    func clearOverrun() { (overrun, awaited) = (nil, nil) }
    func noteAwaited(_ needed: Awaited) { awaited = needed }
    func takeAwaited() -> Awaited? { awaited.take() }
}
