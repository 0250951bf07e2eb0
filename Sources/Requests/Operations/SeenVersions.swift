import TorcModel

/// What a client has read and written, as far as a read at `one` must not go back behind it: of each slot the latest version.
///
/// Invariant: whatever the client was shown of a slot, or has changed there, is part of the state at the version that is noted.
/// So a copy that has come as far shows nothing older.
package struct SeenVersions: Equatable, Sendable {
    /// As many slots as a text for clients has room for: about a kilobyte.
    package static let textCountMax = 128

    /// Beyond every write: it is not known how far the client has seen, so only who leads the slot has all of it for sure. Each time
    /// that comes to pass it is another one of these.
    package static let unknown = Version(epoch: Version.epochMax, sequence: 0)

    var versions: [Slot: Version] = [:]
    /// Of all slots that are not named: nothing, or it is not known.
    private(set) var others = Version.zero
    private var unknownCount: UInt32 = 0
    private let countMax: Int

    /// True if all slots share a log, so that one version stands for them all.
    private var isOneShard: Bool = false

    package init(countMax: Int = Self.textCountMax, isOneShard: Bool = false) {
        (self.countMax, self.isOneShard) = (countMax, isOneShard)
    }

    private func key(of slot: Slot) -> Slot { isOneShard ? Slot(key: []) : slot }

    /// How far a copy of the slot must have come to be shown to the client.
    package func floor(of slot: Slot) -> Version { versions[key(of: slot)] ?? others }

    /// The client was shown this write, or has done it.
    package mutating func see(_ version: Version, in slot: Slot) {
        let floor = floor(of: slot)
        if floor >= Self.unknown {
            // Nor does the answer to what was asked before have it.
            seeUnknown(in: slot)
        } else if version > floor {
            note(version, in: slot)
        }
    }

    /// An answer showed the slot as it was at this version.
    /// - Parameter floor: that of the slot when it was asked for. What came to be unknown since stays so.
    package mutating func see(_ version: Version, in slot: Slot, askedAt floor: Version) {
        let present = self.floor(of: slot)
        if present < Self.unknown ? version > present : floor == present { note(version, in: slot) }
    }

    /// Something was shown of the slot, and nobody said what version it is of.
    package mutating func seeUnknown(in slot: Slot) { note(nextUnknown(), in: slot) }

    /// Something was shown, nobody knows of which slots.
    package mutating func seeUnknown() {
        versions = [:]
        others = nextUnknown()
    }

    private mutating func note(_ version: Version, in slot: Slot) {
        let slot: Slot = key(of: slot)
        if versions.count == countMax, versions[slot] == nil { seeUnknown() }
        versions[slot] = version
    }

    private mutating func nextUnknown() -> Version {
        unknownCount &+= 1
        return Version(epoch: Version.epochMax, sequence: UInt64(unknownCount))
    }

    /// The same of this slot alone.
    package func only(_ slot: Slot) -> SeenVersions {
        var part = SeenVersions()
        if floor(of: slot) > .zero { part.note(floor(of: slot), in: slot) }
        return part
    }

    // MARK: Questions and answers

    /// What to ask at `one` for a client that has seen this.
    package func question(_ operation: Operation, key: [UInt8], in slot: Slot) -> Operation {
        switch operation {
        case .get: .query(.entriesSince([key], floor(of: slot)))
        case .query(.entries(let keys)): .query(.entriesSince(keys, floor(of: slot)))
        default: operation
        }
    }

    /// Notes what an answer shows.
    /// - Returns: the answer to what was to be asked.
    package mutating func take(_ outcome: Outcome, in slot: Slot) -> Outcome {
        switch outcome {
        case .answer(.entriesAt(let entries, let version)):
            see(version, in: slot, askedAt: floor(of: slot))
            guard entries.count == 1 else { return .answer(.entries(entries)) }
            return entries[0].map { .found($0) } ?? .notFound
        case .written(let version, _, _), .batch(let version, _, _): see(version, in: slot)
        // The rest of the slot may have changed since.
        case .found(let entry): see(entry.version, in: slot)
        case .conflict(let present):
            if let version = present.version { see(version, in: slot) } else { seeUnknown(in: slot) }
        case .notFound, .aborted, .answer: seeUnknown(in: slot)
        case .refused, .busy, .full, .unavailable, .unknown: break
        }
        return outcome
    }
}
