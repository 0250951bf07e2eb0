import Glibc
import TorcModel
import TorcProtocol

/// BACKUP: writes what is in a ring to a file, while the ring goes on.
///
/// A slot that fits into one page is as it was at one moment. Of a larger one the pages are followed by what was written since the
/// first of them, as far as that is known; else the slot begins anew.
///
/// All slots are read at one `Cut`, so the file has all or nothing of each cross-slot transaction. If the ring cannot serve the cut any
/// more, all slots begin anew at a later one.
///
/// Where it goes on from an older backup, each slot is asked for with the version as which it is there.
struct BackupCommand {
    private static let slotsAtOnce = 256
    private static let triesMax = 5
    /// Before each attempt at a cut. They add up to two minutes, in which a change of the ring can end.
    private static let pauseSeconds: [UInt32] = [0, 0, 2, 4, 8, 16, 32, 60]
    /// For so long the nodes surely know what was written since a page (`Supplier.pin`).
    private static let freshFor = Duration.seconds(2)
    /// So often changes are fetched between pages: a database may take minutes, and no log is that long.
    private static let changesEvery = Duration.milliseconds(200)

    private let question: BackupQuestion
    private let place: RingPlace
    private let older: OlderBackup?
    private let source: SlotSource
    private var cut: UInt64?
    private var pace: Pace
    private var progress = ProgressLine()

    init(_ question: BackupQuestion, _ place: RingPlace) throws(CLIError) {
        self.question = question
        self.place = place
        if question.since.isEmpty {
            older = nil
        } else {
            guard !BackupFile.isSame(question.since, question.files[0]) else {
                throw .refused("\(question.since) is needed to restore what changed since: name another file")
            }
            older = try OlderBackup(question.since, ring: place.id)
        }
        source = SlotSource(place.connect())
        pace = Pace(bytesPerSecond: question.bytesPerSecond)
    }

    static func run(_ question: BackupQuestion, _ place: RingPlace) throws(CLIError) -> TransferReport {
        guard let count = question.keptCount else { return try BackupCommand(question, place).run() }
        let folder: BackupFolder = try BackupFolder(question.files[0])
        var question: BackupQuestion = question
        question.files = [folder.newFile]
        let report: TransferReport = try BackupCommand(question, place).run()
        try folder.removeAll(butLatest: count)
        return report
    }

    private func run() throws(CLIError) -> TransferReport {
        let file = try BackupFile.create(question.files[0])
        var copy = self
        do throws(CLIError) {
            let configuration: RingConfiguration = try RingConfiguration.fetch(question, from: place)
            if !configuration.users.isEmpty { file.hideFromOthers() }
            let writer = try copy.write(configuration, to: file)
            try file.finish()
            let (entries, bytes) = (writer.keys, writer.sum.bytes)
            let kind = older.map { " written since \($0.name)" } ?? ""
            return TransferReport(
                text:
                    "\(entries) keys\(TransferReport.and(scripts: writer.scripts))\(kind), \(Amount.bytes(bytes)), in \(file.name) (\(Amount.bytes(writer.bytes)))",
                entries: entries, bytes: bytes, fileBytes: writer.bytes, isOnOutput: question.files[0] == "-",
                configurationCounts: (
                    configuration.settings.count { $0.name != Parameter.replicas.text }, configuration.users.count
                ))
        } catch {
            file.discard()
            throw error
        }
    }

    private mutating func write(_ configuration: RingConfiguration, to file: BackupFile) throws(CLIError) -> BackupWriter {
        defer { progress.end() }
        let head = BackupHead(ring: place.id, time: Self.now, slots: UInt32(Slot.count), older: older?.link)
        var writer = try BackupWriter(head, configuration: configuration) { bytes throws(CLIError) in try file.write(bytes) }
        for (attempt, seconds) in Self.pauseSeconds.enumerated() {
            if attempt > 0 { RingConfiguration.warn("the ring could not keep the backup's point in time; starting over") }
            sleep(seconds)
            writer.restartCounts()
            cut = try source.openCut()
            defer { if let cut { source.close(cut: cut) } }
            guard try addAllSlots(to: &writer) else { continue }
            // A rolling upgrade may have ended meanwhile, and let the first transactions in.
            if cut == nil, let late = try source.openCut() {
                source.close(cut: late)
                continue
            }
            try writer.finish()
            return writer
        }
        throw CLIError(
            message:
                "the ring lost the backup's point in time \(Self.pauseSeconds.count) times: wait until no slots change hands, "
                + "and use a higher -rate, or give the nodes more -memory",
            code: .unavailable)
    }

    /// - Returns: false if the cut is lost.
    private mutating func addAllSlots(to writer: inout BackupWriter) throws(CLIError) -> Bool {
        var next = 0
        while next < Slot.count {
            guard let pieces = try source.answer(to: request(from: next)) else { return false }
            let came = ContinuousClock.now
            next += pieces.count
            // The ring is at work while this is compressed.
            if pieces.allSatisfy(\.isLast), next < Slot.count { source.ask(request(from: next)) }
            for piece in pieces {
                if piece.isLast {
                    try add(piece, to: &writer)
                } else {
                    // One without an entry has a large one, which the ring gives only by itself.
                    let isFresh = piece.end != nil && ContinuousClock.now - came < Self.freshFor
                    guard try complete(piece.slot, isFresh ? piece : nil, &writer) else { return false }
                }
            }
            progress.show(Double(next) / Double(Slot.count), bytes: writer.sum.bytes)
        }
        return true
    }

    private func request(from slot: Int) -> HTTPSlotsRequest {
        let slots = slot...min(slot + Self.slotsAtOnce, Slot.count) - 1
        return HTTPSlotsRequest(slots: slots, known: older.map { Array($0.versions[slots]) } ?? [], cut: cut)
    }

    private mutating func add(_ piece: SlotPiece, to writer: inout BackupWriter) throws(CLIError) {
        try writer.add(piece)
        // Changes are not held up: they would never end.
        if piece.kind != .changes { pace.pass(piece.entries.payloadBytes) }
    }

    /// Gets a slot that has more than one page.
    /// - Parameter page: the first one; nil: it is to be asked for.
    /// - Returns: false if the cut is lost.
    private mutating func complete(_ slot: Slot, _ page: SlotPiece?, _ writer: inout BackupWriter) throws(CLIError) -> Bool {
        var page = page
        for _ in 0..<Self.triesMax {
            if page == nil { page = try ask(slot, known: older?.versions[slot.index]) }
            guard let first = page else { return false }
            page = nil
            try add(first, to: &writer)
            if first.isLast { return true }
            if try addRest(behind: first, &writer) { return true }
        }
        throw CLIError(
            message: "slot \(slot) is written to faster than it can be copied; try again at another time, or with a higher -rate",
            code: .unavailable)
    }

    /// - Returns: whether pages and changes go on from it.
    private mutating func addRest(behind first: SlotPiece, _ writer: inout BackupWriter) throws(CLIError) -> Bool {
        let known = first.kind.isNewer ? older?.versions[first.slot.index] : nil
        var page = first
        var told = (version: first.version, at: ContinuousClock.now)
        while !page.isLast {
            guard let next = try ask(page.slot, after: page.end, known: known) else { return false }
            try add(next, to: &writer)
            page = next
            progress.show(Double(page.slot.index) / Double(Slot.count), bytes: writer.sum.bytes)
            guard page.isLast || ContinuousClock.now - told.at >= Self.changesEvery else { continue }
            guard let version = try addChanges(since: told.version, page.slot, &writer) else { return false }
            told = (version, .now)
        }
        return true
    }

    /// - Returns: up to where they are told; nil: they are forgotten.
    private mutating func addChanges(
        since version: Version, _ slot: Slot, _ writer: inout BackupWriter
    ) throws(CLIError) -> Version? {
        var version = version
        while let changes = try ask(slot, since: version) {
            try add(changes, to: &writer)
            if changes.isLast { return changes.version }
            version = changes.version
        }
        return nil
    }

    private func ask(
        _ slot: Slot, after: [UInt8]? = nil, since: Version? = nil, known: Version? = nil
    ) throws(CLIError) -> SlotPiece? {
        let known = known.map { [$0] } ?? []
        let request: HTTPSlotsRequest = HTTPSlotsRequest(
            slots: slot.index...slot.index, after: after, since: since, known: known, cut: cut)
        return try source.answer(to: request)?.first
    }

    static var now: Timestamp {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Timestamp(milliseconds: UInt64(time.tv_sec) * 1_000 + UInt64(time.tv_nsec) / 1_000_000)
    }
}
