import TorcConsole
import TorcModel

/// Reads a backup from its beginning to its end, and says whether every slot is in it whole, or what is newer than the backup that it
/// goes on from.
///
/// The pieces of a slot come in the order of `SlotPiece`: pages, and where these were several, changes, also between them. A first
/// page begins the slot anew, and what came before is not restored.
package struct BackupCheck {
    private enum Stage { case missing, pages, newerPages, changes, whole }

    /// Of each slot the numbers of the pieces with which it begins for the last time and ends, counted over the whole file.
    package private(set) var spans: [Range<Int>]
    /// Of each slot the version as which it is there.
    package private(set) var versions: [Version]
    /// Names the file (`BackupReader.digest`).
    package private(set) var digest = ContentDigest(high: 0, low: 0)
    /// What all its blocks have.
    package private(set) var bytes: UInt64 = 0
    /// Whether one of its collections has pages.
    private(set) var hasPages = false
    /// The number of the last changes that name a key. Equal keys of two databases have one name.
    private var latest: [Slot: [[UInt8]: Int]] = [:]
    private let notesChanges: Bool
    private let isWhole: Bool
    private var stages: [Stage]
    private var count = 0
    private var sum = BackupSum()

    private init(_ head: BackupHead, notesChanges: Bool) {
        self.notesChanges = notesChanges
        isWhole = head.older == nil
        spans = Array(repeating: 0..<0, count: Slot.count)
        versions = Array(repeating: .zero, count: Slot.count)
        stages = Array(repeating: .missing, count: Slot.count)
    }

    /// - Parameter notesChanges: the last word of keys will be asked for.
    package static func run(
        _ reader: inout BackupReader, name: String, notesChanges: Bool = false
    ) throws(CLIError) -> BackupCheck {
        guard reader.head.slots == Slot.count else {
            throw .refused("\(name) has \(reader.head.slots) slots, a ring of this torc \(Slot.count)")
        }
        var check = BackupCheck(reader.head, notesChanges: notesChanges)
        while let pieces = try reader.next() {
            for piece in pieces {
                guard check.take(piece) else { throw .refused("\(name) is damaged: slot \(piece.slot) is out of order") }
            }
        }
        guard check.stages.allSatisfy({ $0 == .whole }), check.sum == reader.sum else {
            throw .refused("\(name) is damaged: it does not have all that it should")
        }
        check.digest = reader.digest
        check.bytes = reader.bytes
        return check
    }

    /// Whether the piece of this number has the last word of `key`.
    func isLatest(_ key: [UInt8], in slot: Slot, number: Int) -> Bool {
        lastChange(of: key, in: slot).map { $0 == number } ?? true
    }

    /// Whether the key was written or removed after the slot's first page.
    func isChanged(_ key: [UInt8], in slot: Slot) -> Bool { lastChange(of: key, in: slot) != nil }

    private func lastChange(of key: [UInt8], in slot: Slot) -> Int? {
        (latest[slot]?[key]).flatMap { spans[slot.index].contains($0) ? $0 : nil }
    }

    private mutating func noteChanges(_ piece: SlotPiece) {
        guard piece.kind == .changes, notesChanges else { return }
        for key in piece.removed { latest[piece.slot, default: [:]][key] = count }
        piece.entries.forEach { latest[piece.slot, default: [:]][Array($0.key)] = count }
    }

    private mutating func take(_ piece: SlotPiece) -> Bool {
        defer { count += 1 }
        sum.add(piece)
        noteChanges(piece)
        if !hasPages { piece.entries.forEach { if $0.isCollection, CollectionHead($0.value)?.id != nil { hasPages = true } } }
        let slot = piece.slot.index
        switch (piece.kind, stages[slot]) {
        case (.first, _): stages[slot] = piece.isLast ? .whole : .pages
        case (.firstNewer, _) where !isWhole: stages[slot] = piece.isLast ? .whole : .newerPages
        case (.same, _) where !isWhole: stages[slot] = .whole
        case (.next, .pages): stages[slot] = piece.isLast ? .changes : .pages
        case (.nextNewer, .newerPages): stages[slot] = piece.isLast ? .changes : .newerPages
        case (.changes, .pages), (.changes, .newerPages): break
        case (.changes, .changes): stages[slot] = piece.isLast ? .whole : .changes
        default: return false
        }
        spans[slot] = (piece.kind.isFirst ? count : spans[slot].lowerBound)..<(count + 1)
        versions[slot] = piece.version
        return true
    }
}
