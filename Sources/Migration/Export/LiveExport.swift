import TorcBackups
import TorcConsole
import TorcFeed
import TorcFollowing
import TorcModel
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// EXPORT to a running Redis or Valkey, which `-follow` keeps up to date (docs/design/import.md#export).
///
/// The ring is first read into a `RingImage`. The feed changes that image, and at consistent points the server gets what differs.
///
/// Invariants: the server is not changed before it has passed its checks. After each round it has the ring's keys at one moment.
package final class LiveExport {
    private static let roundBytes: Int = 32 << 20

    private let place: RingPlace
    private let ring: RingServer
    private let target: ExportTarget
    private let only: Database?
    private let options: ExportOptions
    private let printer: Printer
    /// Nil until the first copy.
    private var image: RingImage?
    /// In Unix milliseconds. Keys that had expired by then were not sent.
    private var copiedAt: UInt64 = 0
    private var scripts: [[UInt8]] = []
    private var haveFunctionsChanged: Bool = false
    private var announced: String = ""

    package static func run(_ options: ExportOptions, _ place: RingPlace, only: Database?, printer: Printer) throws(CLIError)
        -> ExitCode
    {
        guard let url = options.target else { return .usage }
        let loop: Loop = try Loop.make()
        defer { loop.close() }
        let target: ExportTarget = try ExportTarget(SourceServer(url, options.login, on: loop))
        let export: LiveExport = LiveExport(place, to: target, only, options, printer)
        try export.checkIsEmpty()
        if options.follows { try Interruption.watch(during: export.follow) } else { _ = try export.copy() }
        return .ok
    }

    private init(_ place: RingPlace, to target: ExportTarget, _ only: Database?, _ options: ExportOptions, _ printer: Printer) {
        (self.place, ring, self.target, self.only) = (place, RingServer(place, on: target.server.loop), target, only)
        (self.options, self.printer) = (options, printer)
    }

    private func checkIsEmpty() throws(CLIError) {
        guard !options.flushes, !options.merges else { return }
        let occupied: Int? = try target.server.keyCounts().map(\.database).first { $0 == only.map { Int($0.number) } ?? $0 }
        let hasFunctions: Bool = only == nil ? try !target.server.libraries().isEmpty : false
        guard let content = occupied.map({ "keys in database \($0)" }) ?? (hasFunctions ? "functions" : nil) else { return }
        throw CLIError(message: "\(target.name) has \(content): -flush deletes them, -merge keeps them", code: .keyNotFound)
    }

    // MARK: The snapshot

    /// - Returns: the number of its cut.
    private func copy() throws(CLIError) -> UInt64 {
        let (new, reader): (RingImage, CutReader) = try read()
        copiedAt = reader.time.milliseconds
        let flush: RedisRequest? = options.flushes && image == nil ? RedisRequest(only == nil ? "FLUSHALL" : "FLUSHDB") : nil
        try target.prepare(
            for: new, at: copiedAt, libraries: only == nil ? try ring.libraries() : nil, keepsOthers: options.merges,
            flush: flush.map { ($0, Int(only?.number ?? 0)) })
        try exchange(&image, with: new)?.forEachName { name throws(CLIError) in
            if try new.key(name)?.isAlive(at: copiedAt) != true {
                try target.send(RedisRequest("UNLINK", name.bytes), in: name.database)
            }
        }
        var count: Int = 0
        try new.forEachKey { key throws(CLIError) in
            guard !Interruption.isRequested else { throw interruption }
            guard key.isAlive(at: copiedAt) else { return }
            count += 1
            try target.send(key, of: new)
        }
        try finishRound()
        try target.checkEvictions()
        printer.line("\(Amount.count(count, "key")) copied to \(target.name)")
        return reader.cut
    }

    private func read() throws(CLIError) -> (RingImage, CutReader) {
        var new: RingImage = try RingImage(only: only)
        let reader: CutReader = CutReader(of: place, bytesPerSecond: options.bytesPerSecond) { [self] piece throws(CLIError) in
            guard !Interruption.isRequested else { throw interruption }
            try new.load(piece)
            for item in piece.slot == Space.scriptSlot ? piece.entries.entries : [] { noteScript(item.key, item.entry.value) }
        }
        try reader.read { () throws(CLIError) in (new, scripts) = (try RingImage(only: only), []) }
        return (new, reader)
    }

    private var interruption: CLIError {
        .refused("interrupted: \(target.name) \(image == nil ? "was not changed" : "has only a part of the keys")")
    }

    private func noteScript(_ name: [UInt8], _ text: [UInt8]) {
        if Space(of: name, in: Space.scriptSlot) == .scripts, Space.isScript(name) { scripts.append(text) }
    }

    // MARK: The changes

    private func follow() throws(CLIError) {
        let tap: FeedTap = try FeedTap(of: place, from: nil, into: FeedQueue())
        var (lastCut, bytes, sent): (UInt64?, Int, FeedChunk.Point?) = (nil, 0, nil)
        while sent?.cut ?? 0 < lastCut ?? .max {
            if Interruption.isRequested, lastCut == nil {
                guard sent != nil else { throw interruption }
                lastCut = try SlotSource(place.connect()).presentCut()
            }
            var chunk: FeedChunk? = try tap.next(within: .milliseconds(100))
            while chunk?.isStart == true {
                (sent, lastCut) = (nil, nil)
                chunk = try tap.skip(toCut: copy())
                chunk?.records = []
            }
            if let chunk { try add(chunk) }
            bytes += chunk?.records.count ?? 0
            if let point = chunk?.point, point.isConsistent, bytes >= Self.roundBytes || !tap.isBehind {
                try finishRound()
                (bytes, sent) = (0, point)
            }
            if let sent { announce(sent) }
            try target.keepAlive()
        }
        try target.checkEvictions()
        printer.line("\(target.name) has every write that the ring had acknowledged at the stop")
    }

    private func announce(_ point: FeedChunk.Point) {
        let lag: UInt64 = BackupCommand.now.milliseconds.less(point.time.milliseconds)
        let caughtUp: String = "caught up: stop the application's writes, press Ctrl-C, and point it at \(target.name)"
        let text: String = lag < 1_000 ? caughtUp : lag > 3_000 ? "more than 3 s behind the ring" : announced
        if exchange(&announced, with: text) != text { printer.line(text) }
    }

    private func add(_ chunk: FeedChunk) throws(CLIError) {
        let unreadable: CLIError = .refused("the ring has sent changes that this torc cannot read")
        guard let image, let records = try? chunk.decodedRecords() else { throw unreadable }
        for record in records {
            if let database = record.flushedDatabase {
                try image.flush(database)
            } else if Space(of: record.name, in: record.slot) == .scripts {
                haveFunctionsChanged = haveFunctionsChanged || !Space.isScript(record.name)
                if record.kind == .string { noteScript(record.name, record.value) }
            } else {
                try image.update(record.name, in: record.slot) { stored throws(CLIError) in
                    let old: Entry? = record.kind.isPatch ? try stored() : nil
                    do { return try record.applied(to: old) } catch { throw unreadable }
                }
            }
        }
    }

    private func finishRound() throws(CLIError) {
        guard let image else { return }
        try image.forEachChange { change throws(CLIError) in
            guard let key = change.key else {
                guard change.oldExpiry ?? .max > copiedAt else { return }
                return try target.send(RedisRequest("UNLINK", change.name.bytes), in: change.name.database)
            }
            guard let delta = try image.delta(of: change, hasStreamCounters: !target.isRedis6) else {
                return try target.send(key, of: image)
            }
            try target.send(delta, of: change)
        }
        for text in exchange(&scripts, with: []) { try target.send(RedisRequest("SCRIPT LOAD", text), in: 0) }
        try target.finish(with: image)
        try image.endRound()
        guard exchange(&haveFunctionsChanged, with: false), only == nil else { return }
        try target.setLibraries(ring.libraries(), keepsOthers: options.merges)
    }
}
