import TorcModel

/// A MULTI of which some commands run at their leaders, while the rest takes the general route (docs/design/cross-slot.md#divided-transactions).
///
/// Invariant: the two halves use no common key, so it does not matter which runs first.
package struct DividedTransaction: Sendable {
    package let bundle: CommandBundle
    /// The keys that the bundle's commands declare, and their slots.
    package let names: Set<[UInt8]>
    package let slots: SlotSet
    package let rest: Procedure
    /// For each of the client's commands, whether it is in `bundle`.
    private let isInBundle: [Bool]

    package init(bundle: CommandBundle, names: Set<[UInt8]>, slots: SlotSet, rest: Procedure, isInBundle: [Bool]) {
        (self.bundle, self.names, self.slots, self.rest, self.isInBundle) = (bundle, names, slots, rest, isInBundle)
    }

    package var bundlesScripts: Bool { !bundle.commands.scripts.isEmpty }

    /// The replies of both halves, in the client's order.
    package func join(_ ofRest: ProcedureReply, _ ofBundle: ProcedureReply) -> ProcedureReply {
        var (ofRest, ofBundle, joined): (ProcedureReply, ProcedureReply, ProcedureReply) = (ofRest, ofBundle, ProcedureReply())
        for isBundled in isInBundle { joined.append(pieces: isBundled ? ofBundle.nextPieces() : ofRest.nextPieces()) }
        // What is no reply, such as a script's denials, comes last.
        joined.append(pieces: ofRest.nextPieces())
        return joined
    }

    /// The keyspace events of both halves, in the client's order.
    /// - Parameters:
    ///   - ends: for each command of the rest, how many of `ofRest` there were at its end.
    ///   - ofBundle: those of each of the bundle's `commands`.
    package func joinEvents(_ ofRest: [NameEvent], endingAt ends: [Int], _ ofBundle: [[NameEvent]]) -> [NameEvent] {
        var (ofRest, ends): (ArraySlice<NameEvent>, ArraySlice<Int>) = (ofRest[...], ends[...])
        var (ofBundle, counts): (ArraySlice<[NameEvent]>, ArraySlice<Int>) = (ofBundle[...], bundle.commandCounts[...])
        var joined: [NameEvent] = []
        for isBundled in isInBundle {
            if isBundled {
                for _ in 0..<(counts.popFirst() ?? 0) { joined += ofBundle.popFirst() ?? [] }
            } else if let end = ends.popFirst() {
                while ofRest.startIndex < end, let event = ofRest.popFirst() { joined.append(event) }
            }
        }
        return joined + ofRest
    }
}
