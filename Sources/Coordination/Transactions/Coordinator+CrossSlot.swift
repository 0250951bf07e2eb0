import TorcBase
import TorcModel
import TorcRequests

extension Coordinator {
    /// True for a procedure or batch that names keys of several slots or databases.
    func spansSlots(_ operation: Operation, in slot: Slot) -> Bool {
        switch operation {
        case .procedure(let procedure): procedure.spansSlots
        case .batch(let items): !operation.isOf(slot) && items.allSatisfy { Database(of: $0.key, in: slot) == .zero }
        default: false
        }
    }

    /// Whether an operation on several slots goes to the leader of its first one, like any other. If that cannot run it, it becomes a
    /// transaction across shards afterwards.
    ///
    /// A write that its client may send again always goes there first. So every attempt finds out which
    /// way the first one took.
    func goesToAnchor(_ operation: Operation, isNamed: Bool) -> Bool {
        guard !operation.isStep else { return false }
        // A connection that has not heard of a split yet sends later requests behind this one, so it must stay in their line.
        let isToldOfOneShard: Bool = isOneShard && !replicator.has(.spanBeforeAnnouncedSplit)
        return service.isOneShard || isToldOfOneShard || isNamed && operation.isWrite && !replicator.has(.retryPastTheAnchor)
    }

    /// Carries out the commands as one transaction. The outcome is `refused(.otherSlot)` if nothing was done, because they have to be sent
    /// one by one.
    /// - Parameter mayShare: false if that outcome is likely.
    package func submit(_ bundle: CommandBundle, mayShare: Bool, token: UInt64) {
        runOwnWrites()
        let complete: (Outcome) -> Void = { [unowned self] in replies.complete(token, with: $0, servedBy: replicator.me.node) }
        guard hasRoom, isolation == nil else { return complete(.refused(.otherSlot)) }
        bundles.submit(bundle, token: token, .quorum, mayShare: mayShare, mayRunLong: false, onOutcome: complete)
    }
}
