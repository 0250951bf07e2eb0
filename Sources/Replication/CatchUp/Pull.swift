import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// The state of one catch-up from `source`. The node fetches the log after its position. If the source has trimmed that, the node
/// copies the table in key order, and fetches the newer log between the chunks and after them.
///
///     log ──▶ done
///      │ copyNeeded
///      ▼
///     copying ──▶ log ──▶ done
struct Pull {
    enum Phase: Equatable {
        case log
        /// All keys up to `after` are copied. Only the log after `start` is needed; `start` advances as that log is applied.
        case copying(after: [UInt8]?, start: Version?)
        /// The table is copied; the log from `start` on is still to come.
        case replaying(start: Version)
    }

    let source: Member
    /// The connection that the pull uses. A new connection starts a new pull.
    let session: UInt64
    /// The number of the outstanding fetch. Answers with other numbers are stale.
    var number: UInt64 = 0
    var phase = Phase.log
    /// True if the table has nothing after the cursor, so the rest is a plain copy. Nothing else writes to a table that is not
    /// held, so this stays true until the copy ends.
    var isEmptyAhead = false
    /// The range whose digest was last sent to the source, and its tally in each slot.
    var compared: (covered: KeyRange, tallies: [Tally])?
    /// The commit position at which entries were last named to the source.
    var namedAt: Version?
    /// Nil if no slot can be skipped.
    var former: FormerTallies?
    var lastHeard: Instant
    /// The latest commit position at which a chunk was read. The table may have entries up to that version.
    var newestChunk: Version = .zero
}

/// A copy that has lost its source. It goes on at its cursor, with any source whose log reaches back to `start`.
struct SuspendedCopy {
    let after: [UInt8]
    let start: Version
    let newestChunk: Version
    let former: FormerTallies?
    /// The replica's generation. If that has changed, something else has replaced the table.
    let generation: UInt32
}
