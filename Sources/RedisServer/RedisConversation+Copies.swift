import TorcConnections
import TorcModel
import TorcRedis
import TorcRequests

/// READONLY and CLIENT CONSISTENCY one: reads from any copy, which are monotonic within the connection.
///
/// A local copy never goes back, so reads from it need no tracking. Versions read from other nodes are recorded, and a local copy
/// must reach them before it may answer.
extension RedisConversation {
    /// The most slots whose versions are tracked. Beyond that, reads go to the leader.
    private static let slotsMax = 4_096

    /// Called when the session starts or stops reading from copies.
    func followSession() {
        guard session.readsCopies else { return seen = nil }
        var seen = SeenVersions(countMax: Self.slotsMax, isOneShard: session.layout == .oneShard)
        if hasRead || lastWrite != nil || !answers.isEmpty { seen.seeUnknown() }
        self.seen = seen
        hasReadHere = false
    }

    /// True if local copies may answer all of these reads.
    func hasAtHand(_ items: ArraySlice<LookAhead.Item>) -> Bool {
        guard items.allSatisfy({ $0.isWrite || isAtHand($0.slot) }) else { return false }
        hasReadHere = true
        return true
    }

    private func isAtHand(_ slot: Slot) -> Bool {
        seen?.floor(of: slot) == .zero && clients.ring?.isComplete(slot) == true
    }

    /// The version that a copy must have reached to answer the next read of `slot`.
    /// - Returns: nil if this node's copy will do.
    func floor(of slot: Slot) -> Version? {
        guard !isAtHand(slot) else {
            hasReadHere = true
            return nil
        }
        if hasReadHere, seen?.floor(of: slot) == .zero { seen?.seeUnknown(in: slot) }
        return seen?.floor(of: slot)
    }

    /// Whether a copy may answer `procedure`. Reads at `one` keep no order, so a pipeline's read that follows a write goes to the
    /// leader.
    func mayReadCopy(_ procedure: Procedure) -> Bool {
        seen != nil && !procedure.isWrite && procedure.scripts.isEmpty && writesEnd <= answers.oldest
    }

    /// Notes what the answer to a GET shows.
    /// - Returns: the outcome of the GET itself.
    func noteSeen(_ outcome: Outcome, _ slot: Slot, servedBy server: NodeID) -> Outcome {
        noteUnversioned(outcome, servedBy: server)
        guard case .answer(.entriesAt(let entries, _)) = outcome else { return outcome }
        return seen?.take(outcome, in: slot) ?? entries.first?.map { .found($0) } ?? .notFound
    }

    /// A GET for the local copy asks for no version. If that copy has left it to the leader, it may be behind the answer.
    func noteUnversioned(_ outcome: Outcome, servedBy server: NodeID) {
        guard seen != nil, server != clients.node else { return }
        switch outcome {
        case .found, .notFound: seen?.seeUnknown()
        default: break
        }
    }

    /// Notes what the replies of a procedure that only reads show.
    func noteRead(_ outcome: Outcome, in slot: Slot, servedBy server: NodeID) {
        hasRead = true
        let summary: ReadSummary? = outcome.procedureReply?.summary
        if let summary { redis.counters.lookUp(Int(summary.lookups), missing: Int(summary.misses)) }
        guard let floor = seen?.floor(of: slot), !outcome.isTransientFailure else { return }
        guard let summary else { return seen?.seeUnknown(in: slot) ?? () }
        if server == clients.node, floor == .zero {
            hasReadHere = true
        } else {
            seen?.see(summary.version, in: slot, askedAt: floor)
        }
    }
}
