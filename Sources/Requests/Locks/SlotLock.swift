import TorcModel

/// The record over the staged effects of a long command or a cross-slot transaction. While it is there the leader serves nobody else.
///
/// Data formats before 18 also had it for two-phase commits (`StoredCommits`).
package struct SlotLock: Equatable, Sendable {
    /// No two locks ever have the same, so a step that comes late or twice finds none.
    package struct ID: Hashable, Sendable {
        package let slot: Slot
        /// Of the write that made it, or the ticket of a cross-slot transaction.
        package let version: Version

        package init(slot: Slot, version: Version) {
            self.slot = slot
            self.version = version
        }

        /// Of the record that lists the other locks of a two-phase commit, from its decision until they have all heard of that.
        package var nameOfDecision: [UInt8] {
            withUnsafeBytes(of: version.rawValue.bigEndian) { Space.decisions.name(of: $0, in: slot) }
        }

        /// Of the lock of a two-phase commit that holds only its keys. A slot may have many of these.
        package var nameOfIntent: [UInt8] {
            withUnsafeBytes(of: version.rawValue.bigEndian) { Space.intents.name(of: $0, in: slot) }
        }
    }

    ///     open ──▶ committed: the staged effects are applied ──▶ (gone)
    ///       └────▶ aborted: they are removed ──────────────────────▲
    package enum State: UInt8, Sendable {
        // The numbers are on disk: do not change them.
        case open = 1
        case committed = 2
        case aborted = 3
    }

    /// What a two-phase commit changes in the slot if it commits.
    package enum Intent: Equatable, Sendable {
        case changes([LogEntry.KeyedChange])
        /// They are in `Space.staged` (`StagedEffect`).
        case staged
    }

    package let id: ID
    /// Where it is decided.
    package let home: ID
    /// Set only in a lock from a data format before 18 (`StoredRelocations`).
    package let relocation: Relocation?
    package var intent: Intent?
    package var state = State.open
    /// How far the lock is resolved: the ranges of names that are done, and the last name of the next one.
    package var rangesDone: UInt8 = 0
    package var after: [UInt8]?

    package init(_ id: ID, home: ID, relocation: Relocation? = nil) {
        self.id = id
        self.home = home
        self.relocation = relocation
    }

    package var isOfTwoPhaseCommit: Bool { relocation != nil || intent != nil }
    package var isOfLongCommand: Bool { !isOfTwoPhaseCommit && !id.version.isTicket }

    package static func name(in slot: Slot) -> [UInt8] { Space.lock.name(of: [], in: slot) }
}
