import TorcBackupFiles
import TorcConsole
import TorcModel

/// A whole backup and those that go on from it, each from the one before: together what the ring was at the time of the last.
///
/// Each slot is told by the newest file that has more of it than that it stayed the same. What that one leaves out it names, and an
/// older one has it.
package struct BackupChain: SavedState {
    private struct Link {
        let file: BackupFile
        let head: BackupHead
        let configuration: RingConfiguration
        let check: BackupCheck
    }

    /// The oldest first.
    private let links: [Link]
    private let store: BackupStore
    /// Of the latest file.
    package let name: String
    package let head: BackupHead

    /// Reads all of each file.
    package init(_ paths: [String], in store: BackupStore = BackupStore()) throws(CLIError) {
        try self.init(files: paths.map(store.keep), in: store)
    }

    package init(files: [BackupFile], in store: BackupStore = BackupStore()) throws(CLIError) {
        var links: [Link] = []
        for file in files {
            try file.rewind()
            let (reader, check): (BackupReader, BackupCheck) = try store.check(file, notesChanges: true)
            links.append(Link(file: file, head: reader.head, configuration: reader.configuration, check: check))
        }
        guard let latest = links.last else { throw .refused("no backup is named") }
        (self.links, self.store, name, head) = (links, store, latest.file.name, latest.head)
        try checkOrder()
        // What each leaves out is known to be there before anything is written.
        if links.count > 1 {
            try forEachEntry { _, _ in
            } progress: { _ in
            }
        }
    }

    /// From the latest file alone: an older one may hold users that were deleted since.
    package var configuration: RingConfiguration { links.last?.configuration ?? RingConfiguration() }

    package func hasOnlyOlder<Item>(_ part: (RingConfiguration) -> [Item]) -> Bool {
        part(configuration).isEmpty && links.contains { !part($0.configuration).isEmpty }
    }

    /// The version at which it has each slot.
    package var versions: [Version] { links.last?.check.versions ?? [] }

    /// Names the content of the latest file.
    package var digest: ContentDigest? { links.last?.check.digest }

    package var needsTrialRun: Bool { links.contains(where: \.check.hasPages) }

    private func open(_ file: BackupFile) throws(CLIError) -> BackupReader {
        try file.rewind()
        return try store.reader(of: file)
    }

    private func checkOrder() throws(CLIError) {
        for (index, link) in links.enumerated() {
            let name = link.file.name
            guard let older = link.head.older else {
                if index == 0 { continue }
                throw .refused("\(name) is whole: it comes first, with those that go on from it, or alone")
            }
            if index > 0, links[index - 1].check.digest == older.digest { continue }
            if let right = links.first(where: { $0.check.digest == older.digest }) {
                throw .refused("\(name) goes on from \(right.file.name): name it right behind that one")
            }
            throw .refused("\(name) has only what changed since \(older.text): name that one right before it")
        }
    }

    // MARK: Reading

    /// What of a slot is still wanted of older files.
    private enum Rest {
        case all
        case none
        /// Entries with these marks, in ascending order, but for keys that were written after its pages.
        case marked([UInt64], BackupCheck)
    }

    package func forEachEntry(
        _ body: (KeyedEntry, Slot) throws(CLIError) -> Void, progress: (Double) -> Void
    ) throws(CLIError) {
        let total = Double(max(links.reduce(0) { $0 + $1.check.bytes }, 1))
        var readers: [SlotwiseReader] = []
        for link in links { readers.append(SlotwiseReader(try open(link.file), link.check)) }
        for slot in Slot.all {
            var rest = Rest.all
            var missing = 0
            for (link, reader) in zip(links, readers).reversed() {
                let (wanted, found) = try read(slot, reader, link.check, rest, body)
                missing -= found
                if case .marked(let marks, _) = wanted, case .all = rest { missing += marks.count }
                rest = wanted
            }
            guard missing == 0 else {
                throw .refused("slot \(slot) cannot be put together from these files: \(missing) entries are missing")
            }
            progress(Double(readers.reduce(0) { $0 + $1.bytes }) / total)
        }
    }

    /// Gives `body` what one file has of a slot.
    /// - Returns: what is wanted of those before it, and how many of the marked entries were there.
    private func read(
        _ slot: Slot, _ reader: SlotwiseReader, _ check: BackupCheck, _ rest: Rest,
        _ body: (KeyedEntry, Slot) throws(CLIError) -> Void
    ) throws(CLIError) -> (rest: Rest, found: Int) {
        var marks: [UInt64] = []
        var kind = SlotPiece.Kind.same
        var found = 0
        try reader.forEachPiece(of: slot) { piece, number throws(CLIError) in
            if piece.kind.isFirst { kind = piece.kind }
            marks += piece.kept.marks
            if case .none = rest { return }
            try piece.entries.forEachCopy { item throws(CLIError) in
                if case .marked(let wanted, let newer) = rest {
                    guard wanted.hasSorted(KeptEntries.mark(of: item.key, item.entry.version)),
                        check.isLatest(item.key, in: slot, number: number)
                    else { return }
                    found += 1
                    if newer.isChanged(item.key, in: slot) { return }
                } else if !check.isLatest(item.key, in: slot, number: number) {
                    return
                }
                try body(item, slot)
            }
        }
        switch (rest, kind) {
        case (_, .same), (.none, _): return (rest, found)
        case (.all, .firstNewer): return (.marked(marks.sorted(), check), found)
        case (.marked, .firstNewer): return (rest, found)
        default: return (.none, found)
        }
    }
}

extension [UInt64] {
    /// Whether `number` is there, where they ascend.
    fileprivate func hasSorted(_ number: UInt64) -> Bool {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if self[middle] < number { low = middle + 1 } else { high = middle }
        }
        return low < count && self[low] == number
    }
}
