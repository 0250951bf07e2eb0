import TorcProtocol

/// What a node needs to run procedures.
package struct Procedures {
    /// Nil: it runs none.
    package var runner: (any ProcedureRunner)?
    /// Whether this turn has taken so long that peers have to be heard before another one runs.
    package var isTurnLong: () -> Bool = { false }
    /// A node of the ring that could not keep what procedures and databases leave in a slot.
    package var olderNode: () -> NodeID? = { nil }
    /// Slots that hold some.
    var holding = SlotSet()

    /// Why there are none yet, and no databases; nil: there are.
    package var obstacle: String? {
        olderNode().map { "scripts and databases need this release on all nodes, and \($0) may have an earlier one" }
    }
}
