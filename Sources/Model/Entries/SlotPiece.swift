import TorcBase

/// What somebody outside of the ring takes of a slot to have a copy of it: `torc backup`.
///
/// A slot is pages of its entries in key order. In a backup, several pages end with a piece of `changes`. That is empty if the slot was
/// read at a cut; stored backups may also have changes there and between the pages, and a later piece then overrides an earlier one.
///
/// Who has the slot as it was at an earlier version gets `same`, or pages that leave out what it has: of that they say only which
/// entries are still there (`KeptEntries`).
///
/// Entries stand under their names in the slot (`Space`): equal names in two slots are two things.
///
/// Its form is that of backups and of `GET /cluster/slots/…` (docs/reference/backup-format.md): *do not change*.
package struct SlotPiece: Equatable, Sendable {
    package enum Kind: UInt8, Sendable {
        /// Entries from the first on: what came before of this slot does not count.
        case first = 1
        /// Those behind the last page.
        case next = 2
        /// What was written since the first page, or the last piece of this kind.
        case changes = 3
        /// Nothing was written since the version that somebody has.
        case same = 4
        /// As `first` and `next`, without what somebody has.
        case firstNewer = 5
        case nextNewer = 6

        /// Whether it says which of the earlier entries are still there.
        package var isNewer: Bool { self == .firstNewer || self == .nextNewer }
        /// Whether the slot begins with it.
        package var isFirst: Bool { self == .first || self == .firstNewer || self == .same }
    }

    package let slot: Slot
    package let kind: Kind
    /// Whether no other of its kind follows, or none but of `changes`.
    package let isLast: Bool
    /// Of a page: all writes of the slot up to here had been made. Of changes: all up to here are told.
    package let version: Version
    /// Keys that are not there any more; only changes have some.
    package let removed: [[UInt8]]
    package let entries: EntryRun
    /// Of pages without what somebody has.
    package let kept: KeptEntries

    package init(
        slot: Slot, kind: Kind, isLast: Bool, version: Version, removed: [[UInt8]] = [], entries: EntryRun = EntryRun(),
        kept: KeptEntries = KeptEntries()
    ) {
        self.slot = slot
        self.kind = kind
        self.isLast = isLast
        self.version = version
        self.removed = removed
        self.entries = entries
        self.kept = kept
    }

    /// Whether pieces have the entry of that name: what clients stored. What the ring keeps for itself stays there.
    package static func carries(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        switch Space(of: name, in: slot) {
        case nil: name.count <= Limits.keyBytesMax && !OwnEntry.isName(name)
        case .database, .scripts: name.count <= Space.prefixBytes + Limits.keyBytesMax
        case .pages: name.count == CollectionID.pageNameBytes
        case .replies, .garbage, .flush, .lock, .staged, .decisions, .timers, .cutMark, .intents, .votes, .hold: false
        }
    }

    /// Of an entry that comes from outside; nil: it is no head, or none can have that name.
    package static func head(_ content: Content, under name: UnsafeRawBufferPointer, in slot: Slot) -> CollectionHead? {
        guard carries(name, in: slot), Database(of: name, in: slot) != nil, content.bytes.count < Limits.largeValueBytes else {
            return nil
        }
        return content.head
    }

    /// Bytes that it takes, roughly.
    package var size: Int { removed.reduce(24 + entries.bytes.count + kept.size) { $0 + $1.count + 4 } }

    /// Of a page: behind which key the next one begins; nil: it has brought nothing.
    package var end: [UInt8]? { kind.isNewer ? kept.through : entries.lastKey }
}

extension SlotPiece: WireFormat {
    /// The shortest.
    package static let bytesMin = 20

    package func write(to writer: inout ByteWriter) {
        writer.write(slot.rawValue)
        writer.write(kind.rawValue)
        writer.write(isLast)
        writer.write(version)
        writer.write(keys: removed)
        writer.write(entries)
        if kind.isNewer { writer.write(kept) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let slot: Slot = try reader.read()
        guard let kind = Kind(rawValue: try reader.readUInt8()) else { throw .invalid("piece of a slot") }
        let isLast = try reader.readBool()
        let version: Version = try reader.read()
        let removed: [[UInt8]] = try reader.readKeys()
        let entries: EntryRun = try reader.read()
        let kept = kind.isNewer ? try reader.read() as KeptEntries : KeptEntries()
        self.init(slot: slot, kind: kind, isLast: isLast, version: version, removed: removed, entries: entries, kept: kept)
    }
}
