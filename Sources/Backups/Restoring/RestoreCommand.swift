import TorcBackupFiles
import TorcConsole
import TorcModel
import TorcRingAccess

/// RESTORE: writes what is in a backup to a ring. Nothing is written before all of it is known to be whole.
package struct RestoreCommand {
    private let question: BackupQuestion
    private let place: RingPlace
    private let prefix: [UInt8]
    /// Only its keys; nil: those of all.
    private let database: Database?

    package init(_ question: BackupQuestion, _ place: RingPlace, only database: Database?) {
        self.database = database
        self.question = question
        self.place = place
        prefix = Array(question.prefix.utf8)
    }

    package func run() throws(CLIError) -> TransferReport {
        let isPartial: Bool = !prefix.isEmpty || database != nil
        guard !isPartial || !(question.skipsKeys || question.replacesUsers) else {
            throw .refused("-prefix and -database restore only keys, so they take neither -no-keys nor -replace-users")
        }
        let saved: any SavedState
        let census: PageCensus
        do throws(CLIError) {
            saved = try openState()
            census = question.skipsKeys ? PageCensus() : try countPages(of: saved)
        } catch {
            throw CLIError(message: "\(error.message); nothing was restored", code: error.code)
        }
        if needsEmptyRing { try checkIsEmpty(KeyWriter(place)) }
        var report: TransferReport = isPartial ? try restoreKeys(saved, census) : try restoreAll(saved, census)
        if question.time != nil { report.text += ", as of \(saved.head.time.rfc3339)" }
        return report
    }

    private func openState() throws(CLIError) -> any SavedState {
        let store: BackupStore = try BackupStore(keyFile: question.keyFile)
        if let time = question.time {
            return try Archive(question.files[0], in: store).state(at: time, takesFirst: question.takesFirst)
        }
        guard !BackupStore.isFolder(question.files[0]) else {
            throw .refused("\(question.files[0]) is a folder: name a backup in it, or give the time with -at if it is an archive")
        }
        return try BackupChain(question.files, in: store)
    }

    private var needsEmptyRing: Bool { prefix.isEmpty && !question.skipsKeys && !question.merges && !question.flushes }

    /// Refuses what can be foreseen, since the ring's keys are deleted next.
    private func checkBeforeFlush(_ saved: any SavedState, _ census: PageCensus, _ ring: KeyWriter) throws(CLIError) {
        try ring.checkPermission()
        var sizes: [Int: UInt64] = [:]
        try saved.forEachEntry { item, slot throws(CLIError) in
            try KeyWriter.checkKind(of: item, in: slot)
            let owner: Database? =
                item.pagesID(in: slot).map { census.database(of: $0, in: slot) }
                ?? (isWanted(item, in: slot) ? Database(of: item.key, in: slot) : nil)
            if let owner { sizes[Int(owner.number), default: 0] += UInt64(item.key.count + item.entry.value.count) }
        } progress: { _ in
        }
        guard !sizes.isEmpty else { throw .refused("\(saved.name) has no key to restore: check the file, -database and -prefix") }
        if let limit = try place.connect().settings().limitsExceeded(by: sizes.map { ($0, $1) }).first {
            throw .refused(limit.text)
        }
    }

    private func restoreAll(_ saved: any SavedState, _ census: PageCensus) throws(CLIError) -> TransferReport {
        if question.skipsKeys, saved.configuration.isEmpty { throw .refused("the backup has neither users nor settings") }
        if !question.skipsUsers, saved.hasOnlyOlder(\.users) { warnOfMissing("users") }
        if !question.skipsSettings, saved.hasOnlyOlder(\.settings) { warnOfMissing("settings") }
        let configuration: ConfigurationRestore = ConfigurationRestore(saved.configuration, question, place)
        var report: TransferReport = TransferReport(text: "0 keys restored", entries: 0, bytes: 0)
        if !question.skipsKeys {
            report = try configuration.suspendingLimits { () throws(CLIError) in try restoreKeys(saved, census) }
        }
        let (settings, users): (Int, Int) = try configuration.apply()
        report.configurationCounts = (settings, users)
        if settings + users > 0 {
            report.text += ", with \(users) user\(users == 1 ? "" : "s") and \(settings) setting\(settings == 1 ? "" : "s")"
        }
        return report
    }

    private func warnOfMissing(_ part: String) {
        RingConfiguration.warn("the latest file has no \(part); to get those of an older one, restore that with -no-keys")
    }

    private func restoreKeys(_ saved: any SavedState, _ census: PageCensus) throws(CLIError) -> TransferReport {
        let ring: KeyWriter = KeyWriter(place.startingAtLeader())
        let layout: DatabaseLayout = try ring.layout()
        if question.flushes {
            do throws(CLIError) { try checkBeforeFlush(saved, census, ring) } catch {
                throw CLIError(message: "\(error.message); nothing was deleted or restored", code: error.code)
            }
            try KeyRemover.removeKeys(of: database, withPrefix: prefix, from: place)
        }
        do throws(CLIError) {
            return try write(saved, census, to: ring, layout)
        } catch {
            let state: String =
                question.flushes
                ? "the former keys are deleted, and some may be restored" : "the ring may have a part of the keys"
            let advice: String = needsEmptyRing ? "restore again with -flush" : "restore again"
            throw CLIError(message: "\(error.message); \(state): \(advice)", code: error.code)
        }
    }

    private func checkIsEmpty(_ ring: KeyWriter) throws(CLIError) {
        for database in database.map({ [$0] }) ?? [.zero] + Database.others {
            guard let key = try ring.anyKey(in: database) else { continue }
            let example = database == .zero ? key : "\(key) in database \(database.number)"
            throw CLIError(
                message:
                    "the ring has keys already, such as \(example): -flush deletes them, -merge keeps them, and -prefix restores only some",
                code: .keyNotFound)
        }
    }

    /// Scripts always are: any key may need them, and under its SHA-1 none replaces another.
    private func isWanted(_ item: KeyedEntry, in slot: Slot) -> Bool {
        guard item.entry.expiry.map({ $0 > BackupCommand.now }) ?? true else { return false }
        guard let owner = Database(of: item.key, in: slot) else { return true }
        return owner.number == (database ?? owner).number
            && (prefix.isEmpty || owner.key(of: item.key).starts(with: prefix))
    }

    private func countPages(of saved: any SavedState) throws(CLIError) -> PageCensus {
        var census = PageCensus()
        guard saved.needsTrialRun else { return census }
        try saved.forEachEntry { item, slot throws(CLIError) in
            try census.add(item, in: slot, isWanted: isWanted(item, in: slot))
        } progress: { _ in
        }
        return census
    }

    private func write(_ saved: any SavedState, _ census: PageCensus, to ring: KeyWriter, _ layout: DatabaseLayout)
        throws(CLIError) -> TransferReport
    {
        var pace = Pace(bytesPerSecond: question.bytesPerSecond)
        var progress = ProgressLine()
        defer { progress.end() }
        var sum = BackupSum()
        var (keys, scripts): (UInt64, UInt64) = (0, 0)
        var collections: CollectionRouter?
        try saved.forEachEntry { item, slot throws(CLIError) in
            if collections?.slot != slot {
                try collections?.finish()
                collections = CollectionRouter(slot, census, to: ring, layout)
            }
            try collections?.keepReservations()
            if let id = item.pagesID(in: slot) {
                guard try collections?.add(item, of: id) == true else { return }
            } else {
                guard isWanted(item, in: slot) else { return }
                let (name, destination): ([UInt8], Slot) = layout.place(item.key, in: slot)
                try ring.add(KeyedEntry(key: name, entry: item.entry), in: destination)
            }
            if Database(of: item.key, in: slot) != nil { keys += 1 }
            if Space(of: item.key, in: slot) == .scripts, Space.isScript(item.key) { scripts += 1 }
            sum.add(item)
            pace.pass(item.key.count + item.entry.value.count)
        } progress: {
            progress.show($0, bytes: sum.bytes)
        }
        try collections?.finish()
        try ring.finish()
        return TransferReport(
            text: "\(Amount.count(Int(clamping: keys), "key"))\(TransferReport.and(scripts: scripts)), "
                + "\(Amount.bytes(sum.bytes)), restored", entries: keys,
            bytes: sum.bytes, configurationCounts: (0, 0))
    }
}
