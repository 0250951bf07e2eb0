/// The entry by which a slot belongs to a `Relocation`, a cross-slot transaction, or the staged effects of a long command. While it is
/// there the primary serves nobody else.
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

        /// Of the entry that lists the other locks of a relocation, from its decision until they have all heard of that.
        package var nameOfDecision: [UInt8] {
            withUnsafeBytes(of: version.rawValue.bigEndian) { Space.decisions.name(of: $0, in: slot) }
        }

        /// Where a transaction that locks only its keys stores its lock. A slot may have many of these.
        package var nameOfIntent: [UInt8] {
            withUnsafeBytes(of: version.rawValue.bigEndian) { Space.intents.name(of: $0, in: slot) }
        }
    }

    ///     open ──▶ committed: keys that leave are removed, staged ones put in place ──▶ (gone)
    ///       └────▶ aborted: staged keys are removed ──────────────────────────────────────▲
    package enum State: UInt8, Sendable {
        // The numbers are on disk: do not change them.
        case open = 1
        case committed = 2
        case aborted = 3
    }

    /// What a cross-slot transaction changes in the slot if it commits.
    package enum Intent: Equatable, Sendable {
        case changes([LogEntry.KeyedChange])
        /// They are in `Space.staged` (`StagedEffect`).
        case staged
    }

    package let id: ID
    /// Where it is decided.
    package let home: ID
    /// Nil: what is staged are the effects of a command (`StagedEffect`).
    package let relocation: Relocation?
    package var intent: Intent?
    package var state = State.open
    /// How many of `ranges` are done, and how far the next one.
    package var rangesDone: UInt8 = 0
    package var after: [UInt8]?

    package init(_ id: ID, home: ID, for relocation: Relocation?) {
        self.id = id
        self.home = home
        self.relocation = relocation
    }

    package var isOfLongCommand: Bool { relocation == nil && intent == nil }

    package static func name(in slot: Slot) -> [UInt8] { Space.lock.name(of: [], in: slot) }

    /// What has to be gone through before it goes.
    package var ranges: [NameRange] {
        guard let relocation, state == .committed else { return [.space(.staged)] }
        if case .copy = relocation { return [.space(.staged)] }
        return relocation.sources(in: id.slot) + [.space(.staged)]
    }
}
