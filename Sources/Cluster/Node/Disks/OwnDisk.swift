import TorcModel
import TorcStore
import TorcWire

/// What a node knows of its own disk: who it is there, which start this is, and what the disk itself remembers of all of them.
///
/// Invariants:
/// - an incarnation only grows, and the data folder names it before anybody hears of it (`NodeHost.remember`);
/// - nobody is told how far the disk is before the disk remembers the start that says so (`testimony`). So a disk that lacks it
///   is known to be an older copy.
struct OwnDisk {
    let member: Member
    /// Names this start.
    let life: UInt64
    /// The highest that was used.
    private(set) var incarnation: UInt64
    /// What the disk remembers; nil until the node has begun on it.
    private(set) var history: DiskHistory?
    /// Whether `history` has changed since it was saved.
    private(set) var isUnsaved = false
    /// The batch that it was saved with last.
    private var savedWith: Ticket?
    private var hasLeftovers = false

    /// - Parameter incarnation: the highest that the data folder knows to have been used.
    init(_ member: Member, life: UInt64, incarnation: UInt64) {
        self.member = member
        self.life = life
        self.incarnation = incarnation
    }

    // MARK: Starts

    /// Takes up what file and store say of the disk. The file is written first, so each start that ends before the store's batch
    /// takes it further ahead: that says nothing against the store. Where the store is older, others have heard of a later start.
    /// - Parameter end: how far the store is, which is where the last start ended.
    /// - Returns: whether both are of one disk.
    mutating func takeUp(_ known: DiskHistory, endedAt end: UInt64) -> Bool {
        guard known.member == member else { return false }
        incarnation = max(incarnation, known.incarnation)
        history = known
        history?.close(at: end)
        return true
    }

    /// The disk is all that its node has said: this start goes on with it.
    mutating func beginLife() { history?.begin(life) }

    /// For one more start or refutation; nil: they are used up.
    func nextIncarnation(above known: UInt64) -> UInt64? {
        let (next, isTooHigh) = max(incarnation, known).addingReportingOverflow(1)
        return isTooHigh ? nil : next
    }

    /// The data folder names `incarnation` now. The disk will remember it with the next batch.
    mutating func use(_ incarnation: UInt64, in ring: RingID) {
        self.incarnation = incarnation
        if history?.member != member || history?.ring != ring {
            history = DiskHistory(ring: ring, member: member, incarnation: incarnation)
            beginLife()
        }
        history?.incarnation = incarnation
        isUnsaved = true
    }

    /// What lies in the store, and is no part of the ring, is taken up once.
    /// - Returns: whether that is still to be done; now it counts as done.
    mutating func mustTakeUpLeftovers() -> Bool {
        defer { hasLeftovers = true }
        return !hasLeftovers
    }

    // MARK: What others hear of it

    /// Whether others may have heard of it before this start.
    var hasEarlierLives: Bool { history?.hasEarlierLives == true }

    /// Whether that start was one on this disk.
    func contains(_ life: UInt64) -> Bool { history?.contains(life) == true }

    /// Whether the disk has what another node knows of it.
    func covers(_ testimony: Testimony) -> Bool { history?.covers(testimony) == true }

    /// `history` is in the batch of that ticket.
    mutating func save(with ticket: Ticket) {
        guard isUnsaved else { return }
        savedWith = ticket
        isUnsaved = false
    }

    /// How far it is, as others may hear; nil: it does not remember this start yet.
    func testimony(of store: any Store) -> Testimony? {
        guard let savedWith, store.durable >= savedWith else { return nil }
        return Testimony(life: life, position: store.position)
    }
}
