import TorcBase

/// What an entry of a slot belongs to, where it is no key of database 0.
///
/// Any bytes are a legal key, so no prefix is free. But a key is only ever in the slot that it hashes to: the name of such an entry
/// begins with a `{tag}` of *another* slot, then comes the space, then the key. So names of a space lie together, and tables, logs,
/// frames, copies and digests treat them as any other.
///
/// Invariant: in a slot no name of a space is a key of database 0. A name says nothing without its slot, and `Slot(key:)` of it is not
/// where it is.
package enum Space: UInt8, Sendable {
    // The numbers are on disk: do not change them.
    /// Keys of the one database that lives in the slot.
    case database = 1
    /// In `Space.scriptSlot`: texts under their SHA-1, and under shorter names the libraries of functions and the mark of SCRIPT FLUSH.
    case scripts = 2
    /// Long replies of procedures under their request ids, until their coordinators have them.
    case replies = 3
    /// Of collections, under a `CollectionID` and a number.
    case pages = 4
    /// Ids whose pages are to be removed; not before the `Timestamp` that is the value, where there is one.
    case garbage = 5
    /// The slot's `SlotLock`, if it has one.
    case lock = 6
    /// The effects that wait under that lock (`StagedEffect`).
    case staged = 7
    /// The decisions of two-phase commits, from data formats before 18 (`SlotLock.ID.nameOfDecision`).
    case decisions = 8
    /// The `FlushMarker` of the slot's database, if it has one.
    case flush = 10
    /// The `FieldTimer` of each hash that has fields with an expiry.
    case timers = 11
    /// The slot's `CutMark`, if it has one.
    case cutMark = 12
    /// The locks of such commits that hold only their keys (`SlotLock.ID.nameOfIntent`).
    case intents = 13
    /// The `Vote`s of parallel commits.
    case votes = 14
    /// An empty record in the first slot of a standby's shard, while that has only a part of a batch (`MirrorHold`).
    case hold = 15

    package static let prefixBytes = 4
    package static let scriptSlot = Slot(key: Array("scripts".utf8))

    /// The payload of FUNCTION DUMP, and its SHA-1. Both are missing if there is no library.
    package static let functionsName: [UInt8] = scripts.name(of: Array("functions".utf8), in: scriptSlot)
    package static let functionsSHAName: [UInt8] = scripts.name(of: Array("functions-sha".utf8), in: scriptSlot)

    /// The length of a script's SHA-1 in hexadecimal digits.
    package static let scriptNameBytes: Int = 40

    /// Whether a name in `scripts` is that of a script's text.
    package static func isScript(_ name: some Collection<UInt8>) -> Bool { name.count == prefixBytes + scriptNameBytes }

    /// The byte between the braces. 0xFF hashes to slot 7920.
    @inline(__always)
    private static func tag(in slot: Slot) -> UInt8 { slot.rawValue == 7920 ? 0xFE : 0xFF }

    /// Nil: a key of database 0, or the ring's history.
    @inlinable @inline(__always)
    package init?(of name: UnsafeRawBufferPointer, in slot: Slot) {
        // Every write asks, and hardly any name gets beyond this.
        guard name.count >= 4, name[1] >= 0xFE else { return nil }
        self.init(ofLikely: name, in: slot)
    }

    @usableFromInline
    init?(ofLikely name: UnsafeRawBufferPointer, in slot: Slot) {
        guard name[0] == UInt8(ascii: "{"), name[1] == Self.tag(in: slot), name[2] == UInt8(ascii: "}") else { return nil }
        self.init(rawValue: name[3])
    }

    package init?(of name: [UInt8], in slot: Slot) {
        guard let space = name.withUnsafeBytes({ Space(of: $0, in: slot) }) else { return nil }
        self = space
    }

    /// - Parameter name: has room for the prefix and the key.
    @inline(__always)
    package func writeName(of key: UnsafeRawBufferPointer, in slot: Slot, to name: UnsafeMutableRawBufferPointer) {
        (name[0], name[1], name[2], name[3]) = (UInt8(ascii: "{"), Self.tag(in: slot), UInt8(ascii: "}"), rawValue)
        UnsafeMutableRawBufferPointer(rebasing: name[Self.prefixBytes...]).copyMemory(from: key)
    }

    package func name(of key: UnsafeRawBufferPointer, in slot: Slot) -> [UInt8] {
        var name = [UInt8](repeating: 0, count: Self.prefixBytes + key.count)
        name.withUnsafeMutableBytes { writeName(of: key, in: slot, to: $0) }
        return name
    }

    package func name(of key: [UInt8], in slot: Slot) -> [UInt8] { key.withUnsafeBytes { name(of: $0, in: slot) } }

    /// The last name that could come before all of its own: walks begin *behind* a name.
    package func start(in slot: Slot) -> [UInt8] {
        var name = name(of: Self.beyondKeys(of: Space(rawValue: rawValue - 1)), in: slot)
        name[Self.prefixBytes - 1] -= 1
        return name
    }

    /// A name behind all of its own, and before all others that are.
    package func end(in slot: Slot) -> [UInt8] { name(of: Self.beyondKeys(of: self), in: slot) }

    /// Only spaces with keys of clients need the long form. The ends of the others are stored in backups.
    private static func beyondKeys(of space: Space?) -> [UInt8] {
        let hasKeys: Bool = space == .database || space == .staged || space == .timers
        return [UInt8](repeating: 0xFF, count: hasKeys ? Limits.keyBytesMax + 2 : Limits.formerKeyBytesMax + 1)
    }
}

extension Slot {
    /// Whether an entry of that name may be written or read in this slot by a request.
    package func mayHold(_ name: [UInt8]) -> Bool {
        switch Space(of: name, in: self) {
        case nil: Slot(key: name) == self
        case .database: Database(in: self) != nil
        case .scripts: self == Space.scriptSlot
        case .replies, .pages, .garbage: true
        case .flush, .lock, .staged, .decisions, .timers, .cutMark, .intents, .votes, .hold: false
        }
    }
}
