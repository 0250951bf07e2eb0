/// A MULTI of which some commands run at their leaders, while the rest takes the general route (docs/design/cross-slot.md#divided-transactions).
///
/// Invariant: the two halves name no common slot, so it does not matter which runs first.
package struct DividedTransaction: Sendable {
    package let bundle: CommandBundle
    package let rest: Procedure
    /// For each of the client's commands, whether it is in `bundle`.
    private let isInBundle: [Bool]

    package init(bundle: CommandBundle, rest: Procedure, isInBundle: [Bool]) {
        (self.bundle, self.rest, self.isInBundle) = (bundle, rest, isInBundle)
    }

    /// The replies of both halves, in the client's order.
    package func join(_ ofRest: ProcedureReply, _ ofBundle: ProcedureReply) -> ProcedureReply {
        var (ofRest, ofBundle, joined): (ProcedureReply, ProcedureReply, ProcedureReply) = (ofRest, ofBundle, ProcedureReply())
        for isBundled in isInBundle { joined.append(pieces: isBundled ? ofBundle.nextPieces() : ofRest.nextPieces()) }
        // What is no reply, such as a script's denials, comes last.
        joined.append(pieces: ofRest.nextPieces())
        return joined
    }
}
