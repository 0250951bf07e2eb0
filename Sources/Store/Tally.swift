import TorcBase
import TorcModel

/// The count, size and digest of a slot's entries, independent of their order. Every change updates the tally in the same batch, so
/// it is always current.
///
/// Equal copies have equal tallies, and different copies have different digests except with probability 2⁻⁶⁴. The digest covers the
/// entries as they were written, so a recount (`Scrub`) detects later corruption.
package struct Tally: Equatable, Sendable {
    /// Counts of the records other than the keys of database 0 (`Space`).
    package struct Spaces: Equatable, Sendable {
        /// The keys of the database that lives in the slot, and how many of them have a TTL.
        package fileprivate(set) var keys: UInt32 = 0
        package fileprivate(set) var expiring: UInt32 = 0
        /// Stored replies. Each has a TTL.
        package fileprivate(set) var replies: UInt32 = 0
        package fileprivate(set) var replyBytes: UInt32 = 0
        package fileprivate(set) var pages: UInt32 = 0
        package fileprivate(set) var garbage: UInt32 = 0
        /// Timers of hash fields. Each has a TTL.
        package fileprivate(set) var timers: UInt32 = 0
        package fileprivate(set) var locks: UInt16 = 0
        /// The decisions and intents of transactions.
        package fileprivate(set) var decisions: UInt16 = 0
        package fileprivate(set) var flushMarkers: UInt8 = 0

        fileprivate mutating func replace(_ old: Spaces, by new: Spaces) {
            keys &+= new.keys &- old.keys
            expiring &+= new.expiring &- old.expiring
            replies &+= new.replies &- old.replies
            replyBytes &+= new.replyBytes &- old.replyBytes
            pages &+= new.pages &- old.pages
            garbage &+= new.garbage &- old.garbage
            timers &+= new.timers &- old.timers
            locks &+= new.locks &- old.locks
            decisions &+= new.decisions &- old.decisions
            flushMarkers &+= new.flushMarkers &- old.flushMarkers
        }

        @inline(never)
        fileprivate mutating func count(_ sign: Int, in space: Space, valueBytes: Int, expires: Bool) {
            switch space {
            case .scripts, .staged, .cutMark, .hold: break
            case .lock: locks &+= UInt16(truncatingIfNeeded: sign)
            case .decisions, .intents, .votes: decisions &+= UInt16(truncatingIfNeeded: sign)
            case .flush: flushMarkers &+= UInt8(truncatingIfNeeded: sign)
            case .pages: pages &+= UInt32(truncatingIfNeeded: sign)
            case .garbage: garbage &+= UInt32(truncatingIfNeeded: sign)
            case .timers: timers &+= UInt32(truncatingIfNeeded: sign)
            case .replies:
                replies &+= UInt32(truncatingIfNeeded: sign)
                replyBytes &+= UInt32(truncatingIfNeeded: sign &* valueBytes)
            case .database:
                keys &+= UInt32(truncatingIfNeeded: sign)
                if expires { expiring &+= UInt32(truncatingIfNeeded: sign) }
            }
        }
    }

    /// The keys of all databases. The ring's own records count neither here nor in `bytes`.
    package private(set) var keys: UInt64 = 0
    /// The size of keys, values and pages.
    package private(set) var bytes: UInt64 = 0
    /// The sum of the entries' `EntryHash`, modulo 2⁶⁴ so that a removal can subtract its hash.
    package private(set) var digest: UInt64 = 0

    package var spaces = Spaces()
    package let slot: Slot

    package init(of slot: Slot) { self.slot = slot }

    init(of slot: Slot, keys: UInt64, bytes: UInt64, digest: UInt64, spaces: Spaces) {
        (self.slot, self.keys, self.bytes, self.digest, self.spaces) = (slot, keys, bytes, digest, spaces)
    }

    package mutating func add(_ entry: Entry, key: [UInt8]) {
        key.withUnsafeBytes { count(1, $0, valueBytes: entry.value.count, expires: entry.expiry != nil) }
        digest &+= EntryHash.sum(of: entry, key: key)
    }

    package mutating func add(_ view: EntryView) { add(view, hash: EntryHash.sum(of: view)) }

    /// - Parameter hash: `EntryHash.sum` of `view`.
    package mutating func add(_ view: EntryView, hash: UInt64) {
        count(1, view.key, valueBytes: view.value.count, expires: view.expiry != nil)
        digest &+= hash
    }

    /// - Parameter entry: as it was added.
    package mutating func remove(_ entry: Entry, key: [UInt8]) {
        key.withUnsafeBytes { count(-1, $0, valueBytes: entry.value.count, expires: entry.expiry != nil) }
        digest &-= EntryHash.sum(of: entry, key: key)
    }

    /// - Parameter hash: with which the entry was added.
    package mutating func remove(_ view: EntryView, hash: UInt64) {
        count(-1, view.key, valueBytes: view.value.count, expires: view.expiry != nil)
        digest &-= hash
    }

    @inline(__always)
    private mutating func count(_ sign: Int, _ name: UnsafeRawBufferPointer, valueBytes: Int, expires: @autoclosure () -> Bool) {
        if let space = Space(of: name, in: slot) {
            spaces.count(sign, in: space, valueBytes: valueBytes, expires: expires())
            if space == .pages { bytes &+= UInt64(truncatingIfNeeded: sign &* (name.count &+ valueBytes)) }
            guard space == .database else { return }
        } else if OwnEntry.isName(name) {
            return
        }
        keys &+= UInt64(truncatingIfNeeded: sign)
        bytes &+= UInt64(truncatingIfNeeded: sign &* (name.count &+ valueBytes))
    }

    package static func + (one: Tally, other: Tally) -> Tally {
        var sum = one
        sum.keys &+= other.keys
        sum.bytes &+= other.bytes
        sum.digest &+= other.digest
        sum.spaces.keys &+= other.spaces.keys
        sum.spaces.expiring &+= other.spaces.expiring
        sum.spaces.replies &+= other.spaces.replies
        sum.spaces.replyBytes &+= other.spaces.replyBytes
        sum.spaces.pages &+= other.spaces.pages
        sum.spaces.timers &+= other.spaces.timers
        sum.spaces.garbage &+= other.spaces.garbage
        sum.spaces.flushMarkers &+= other.spaces.flushMarkers
        sum.spaces.locks &+= other.spaces.locks
        sum.spaces.decisions &+= other.spaces.decisions
        return sum
    }

    /// In a sum of tallies, one of them changes.
    @inline(__always)
    package mutating func replace(_ old: Tally, by new: Tally) {
        keys &+= new.keys &- old.keys
        bytes &+= new.bytes &- old.bytes
        digest &+= new.digest &- old.digest
        if new.spaces != old.spaces { spaces.replace(old.spaces, by: new.spaces) }
    }
}

/// This encoding leaves out `spaces`, which is empty in most slots.
extension Tally {
    package func write(to writer: inout ByteWriter) {
        writer.pack(count: 24) { target in
            target.pack(keys)
            target.pack(bytes)
            target.pack(digest)
        }
    }
    package init(of slot: Slot, from reader: inout ByteReader) throws(DecodeError) {
        self.slot = slot
        keys = try reader.readUInt64()
        bytes = try reader.readUInt64()
        digest = try reader.readUInt64()
    }
}

extension Tally.Spaces: WireFormat {
    package var isEmpty: Bool { self == Self() }

    var wireBytes: Int { timers > 0 ? 33 : flushMarkers > 0 ? 29 : locks > 0 || decisions > 0 ? 28 : 24 }

    package func write(to writer: inout ByteWriter) {
        writer.pack(count: 24) { target in
            for number in [keys, expiring, replies, replyBytes, pages, garbage] { target.pack(number) }
        }
        guard locks > 0 || decisions > 0 || flushMarkers > 0 || timers > 0 else { return }
        for number in [locks, decisions] { writer.write(number) }
        if flushMarkers > 0 || timers > 0 { writer.write(flushMarkers) }
        if timers > 0 { writer.write(timers) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        keys = try reader.readUInt32()
        expiring = try reader.readUInt32()
        replies = try reader.readUInt32()
        replyBytes = try reader.readUInt32()
        pages = try reader.readUInt32()
        garbage = try reader.readUInt32()
        if !reader.isAtEnd { (locks, decisions) = try (reader.readUInt16(), reader.readUInt16()) }
        if !reader.isAtEnd { flushMarkers = try reader.readUInt8() }
        if !reader.isAtEnd { timers = try reader.readUInt32() }
    }
}

extension Tally {
    /// About what the table takes for an entry besides its name and value.
    package static let bytesPerKey: UInt64 = 64

    package var keysOfZero: UInt64 { keys.less(UInt64(spaces.keys)) }

    /// True for a database or a large slot, whose expiries are looked at in every tick.
    package var expiresUrgently: Bool { spaces.keys > 0 || keys >= 2_048 }

    /// True if the slot's leader has more to look after than its next expiry.
    package var needsUpkeep: Bool { expiresUrgently || spaces.garbage > 0 || spaces.locks > 0 || spaces.decisions > 0 }

    /// Whether the slot needs other background work than it did with the tally `old`.
    @inline(__always)
    package func differsInUpkeep(from old: Tally) -> Bool {
        needsUpkeep != old.needsUpkeep || spaces.flushMarkers != old.spaces.flushMarkers
    }
}
