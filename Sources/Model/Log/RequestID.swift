/// Names one write, so that it takes effect at most once however often it is sent.
package struct RequestID: Hashable, Sendable {
    /// Who gave the number: made at random by a client or by a coordinator at its start.
    package let origin: UInt64
    package let number: UInt64

    package init(origin: UInt64, number: UInt64) {
        self.origin = origin
        self.number = number
    }

    /// Of a write that nobody will send again: the removal of an expired entry, or what is answered as it comes. No
    /// member remembers it; else a flood of them would have those of clients forgotten.
    package init(own version: Version) { self.init(origin: 0, number: version.rawValue) }

    /// The origins of clients that name their writes themselves have this bit, those of nodes do not.
    private static let namedBit: UInt64 = 1 << 63
    /// Beside it, of an origin that is no client's: `isOfPrimary`.
    private static let primaryBit: UInt64 = 1 << 62

    package static func originOfClient(_ hash: UInt64) -> UInt64 { hash | namedBit }
    package static func originOfNode(_ random: UInt64) -> UInt64 { max(random & ~(namedBit | primaryBit), 1) }

    /// Whether a client gave the number: of its writes a later one has a higher number.
    package var isNamed: Bool { origin & RequestID.namedBit != 0 }

    /// Whether the primary that entered the write had it from a client of its own, whom it answers as soon as it commits:
    /// so it is sent again only if the epoch ends before, and members remember it from then on
    /// (`Replicator.rememberPending`).
    package var isOfPrimary: Bool { origin & (RequestID.namedBit | RequestID.primaryBit) == RequestID.primaryBit }

    /// Under this the primary enters such a write.
    /// - Precondition: a node gave the number.
    package var ofPrimary: RequestID { RequestID(origin: origin | RequestID.primaryBit, number: number) }

    /// Under this it is sent again, and remembered.
    package var general: RequestID {
        isOfPrimary ? RequestID(origin: origin & ~RequestID.primaryBit, number: number) : self
    }

    /// The id under which a cross-slot transaction of this client request is decided. The request's own id may have been used up at
    /// the same slot, by the refusal that made it a transaction.
    package var ofDecision: RequestID { RequestID(origin: Self.originOfClient(origin ^ 0x5A5A_5A5A_5A5A_5A5A), number: number) }

    /// Whether a primary made it for itself. No client may use such an id.
    package var isOwn: Bool { origin == 0 }
}
