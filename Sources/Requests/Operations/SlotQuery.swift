import TorcModel

/// A question to a slot: what several keys hold at one moment, which keys there are, how many members have a write.
package enum SlotQuery: Equatable, Sendable {
    /// What is under each of these keys, all at the same moment.
    case entries([[UInt8]])
    /// Keys of database 0 in bytewise order, about `countMax` of them; fewer where some have expired, or their values are large.
    /// - Parameter after: nil: from the first on.
    case keys(after: [UInt8]?, countMax: UInt32)
    /// How many members beside the primary have this version and all before it durably.
    case holders(Version)
    /// Which key the mark stands for. The answer is that of `keys`: the key, or from where to go on with the search;
    /// neither: there is no such key.
    /// - Parameter after: nil: first it is looked up among the places that are remembered.
    case place(KeyMark, after: [UInt8]?)
    /// A key drawn evenly from all that the slot's primary leads, also in its other slots. The answer is that of `keys`,
    /// perhaps with none.
    case randomKey
    /// As `entries`, for a client that has seen the slot as it was at this version: at `one` a copy that has not come as far
    /// does not count (`SeenVersions`).
    case entriesSince([[UInt8]], Version)
    /// A page of the slot's entries, for who takes a copy of it (`SlotPiece`).
    /// - Parameters:
    ///   - after: nil: from the first on.
    ///   - known: who asks has the slot as it was at this version.
    ///   - takesLarge: also an entry of more than `Limits.piecePayloadMax`. Else there is none in the page, and it is not the last.
    ///   - cut: leave out what comes after it.
    case page(after: [UInt8]?, known: Version? = nil, takesLarge: Bool = true, cut: Cut? = nil)
    /// Begins a backup. The answer is a `count`: the number of its `Cut`.
    case openCut
    case closeCut(UInt64)
    /// As `keys`, and so is its answer: the names of a space.
    case names(Space, after: [UInt8]?, countMax: UInt32)
    /// Which slots of the shard have no key. The answer is `slots`; it may leave some out.
    case emptySlots

    /// What it says about a running backup.
    package var cut: Cut? {
        switch self {
        case .page(_, _, _, let cut): cut
        case .closeCut(let number): Cut(number: number, slotsDone: Slot.count)
        case .entries, .keys, .holders, .place, .randomKey, .entriesSince, .names, .emptySlots, .openCut: nil
        }
    }
}

/// What a slot answers to a `SlotQuery`.
package enum SlotAnswer: Equatable, Sendable {
    /// In the order of the keys; nil: nothing, or it has expired.
    case entries([Entry?])
    /// - Parameters:
    ///   - after: from where to go on; nil: the slot has no more.
    ///   - total: how many keys the slot has.
    case keys([[UInt8]], after: [UInt8]?, total: UInt64)
    case count(UInt64)
    /// As `entries`, and the version up to which the copy had all writes of the slot.
    case entriesAt([Entry?], Version)
    /// Nil if the slot cannot be read at the cut any more, or if the known version was undone after the first page.
    case piece(SlotPiece?)
    /// Of a procedure that only reads (`ProcedureReply`).
    case reply([UInt8])
    /// A bit for each slot, the first in the lowest.
    case slots([UInt64])
    indirect case fetched(FetchAnswer)
}
