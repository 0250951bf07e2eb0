import TorcFeed
import TorcModel
import TorcRDB
import TorcUV

/// EXPORT to a running Redis or Valkey, which `-follow` keeps up to date.
///
/// The feed has whole strings, but only the pages of collections. So a collection that has changed is read from the ring and sent
/// whole, once for all its changes in a round.
///
/// Invariant: once the ring's writes have stopped and the feed has been applied, the server has the ring's keys.
final class LiveExport {
    private static let pipelineBytes: Int = 4 << 20
    private static let roundBytes: Int = 32 << 20

    private let place: RingPlace
    private let ring: RingServer
    private let target: SourceServer
    private let only: Database?
    private let bytesPerSecond: Int
    private let printer: Printer
    private var pipelines: [Int: [RedisRequest]] = [:]
    private var pipelinedBytes: Int = 0
    /// The last change of each key in this round.
    private var changes: [KeyName: FeedRecord] = [:]
    private var haveFunctionsChanged: Bool = false
    private var announced: String = ""

    static func run(_ options: ExportOptions, _ place: RingPlace, only: Database?, printer: Printer) throws(CLIError) -> ExitCode
    {
        guard let url = options.target else { return .usage }
        let loop: Loop = try Loop.make()
        defer { loop.close() }
        let export: LiveExport = LiveExport(place, to: try SourceServer(url, options.login, on: loop), only, options, printer)
        let occupied: [Int] = try export.target.keyCounts().map(\.database).filter(export.isWanted)
        guard options.flushes || occupied.isEmpty else {
            throw CLIError(
                message: "\(export.target.name) has keys in database \(occupied[0]): -flush deletes them", code: .keyNotFound)
        }
        if !options.flushes, only == nil, try !export.target.libraries().isEmpty {
            throw CLIError(message: "\(export.target.name) has functions: -flush deletes them", code: .keyNotFound)
        }
        if options.follows { try Interruption.watch(during: export.follow) } else { _ = try export.copy() }
        return .ok
    }

    private init(_ place: RingPlace, to target: SourceServer, _ only: Database?, _ options: ExportOptions, _ printer: Printer) {
        (self.place, ring, self.target, self.only) = (place, RingServer(place, on: target.loop), target, only)
        (bytesPerSecond, self.printer) = (options.bytesPerSecond, printer)
    }

    private func isWanted(_ database: Int) -> Bool { only.map { $0.number == database } ?? true }

    // MARK: The snapshot

    /// - Returns: the number of its cut.
    private func copy() throws(CLIError) -> UInt64 {
        let image: SlotImage = try SlotImage()
        var (cut, count, isEmptied): (Timestamp, Int, Bool) = (BackupCommand.now, 0, false)
        func sendImage() throws(CLIError) {
            if !exchange(&isEmptied, with: true) { try empty(only.map { Int($0.number) }) }
            try image.forEachKey(at: cut, where: { isWanted(Int($0.number)) }) { key, database throws(CLIError) in
                try send(Self.restoring(key), in: Int(database.number))
                count += 1
            }
        }
        let reader: CutReader = CutReader(of: place, bytesPerSecond: bytesPerSecond) { piece throws(CLIError) in
            guard !Interruption.isRequested else {
                throw .refused("interrupted: \(self.target.name) has only a part of the keys")
            }
            if piece.slot != image.slot { try sendImage() }
            image.apply(piece)
            for item in piece.slot == Space.scriptSlot ? piece.entries.entries : [] {
                try self.sendIfScript(item.key, item.entry.value)
            }
        }
        try reader.read {
            (cut, count, isEmptied) = ($0, 0, false)
            image.clear()
        }
        try sendImage()
        (changes, haveFunctionsChanged) = ([:], true)
        try finishRound()
        printer.line("\(Amount.count(count, "key")) copied to \(target.name)")
        return cut.milliseconds
    }

    // MARK: The changes

    private func follow() throws(CLIError) {
        let tap: FeedTap = try FeedTap(of: place, from: nil, into: FeedQueue())
        var (lastCut, bytes, reached): (UInt64?, Int, FeedChunk.Point?) = (nil, 0, nil)
        while reached?.cut ?? 0 < lastCut ?? .max {
            if Interruption.isRequested, lastCut == nil {
                guard reached != nil else { throw .refused("interrupted: \(target.name) has only a part of the keys") }
                lastCut = try presentCut()
            }
            var chunk: FeedChunk? = try tap.next(within: bytes == 0 ? .milliseconds(100) : .zero)
            while chunk?.isStart == true {
                reached = nil
                chunk = try tap.skip(toCut: copy())
                chunk?.records = []
            }
            if let chunk { try add(chunk) }
            (bytes, reached) = (bytes + (chunk?.records.count ?? 0), chunk?.point ?? reached)
            guard chunk == nil || bytes >= Self.roundBytes else { continue }
            try finishRound()
            bytes = 0
            if let reached { announce(reached) }
        }
        try finishRound()
        printer.line("\(target.name) has every write that the ring had acknowledged at the stop")
    }

    /// A cut above every write that has been acknowledged.
    private func presentCut() throws(CLIError) -> UInt64 {
        let source: SlotSource = SlotSource(place.connect())
        let cut: UInt64 = try source.openCut()
        source.close(cut: cut)
        return cut
    }

    private func announce(_ point: FeedChunk.Point) {
        let lag: UInt64 = BackupCommand.now.milliseconds.less(point.time.milliseconds)
        let caughtUp: String = "caught up: stop the application's writes, press Ctrl-C, and point it at \(target.name)"
        let text: String = lag < 1_000 ? caughtUp : lag > 3_000 ? "more than 3 s behind the ring" : announced
        if exchange(&announced, with: text) != text { printer.line(text) }
    }

    private func add(_ chunk: FeedChunk) throws(CLIError) {
        guard let records = try? chunk.decodedRecords() else {
            throw .refused("the ring has sent changes that this torc cannot read")
        }
        for record in records {
            if let number = record.flushedDatabase.map({ Int($0.number) }) {
                changes = changes.filter { $0.key.database != number }
                if isWanted(number) { try send(RedisRequest("FLUSHDB"), in: number) }
            } else if let database = Database(of: record.name, in: record.slot) {
                if isWanted(Int(database.number)) {
                    changes[KeyName(Int(database.number), database.key(of: record.name))] = record
                }
            } else if Space(of: record.name, in: record.slot) == .scripts {
                haveFunctionsChanged = haveFunctionsChanged || !Space.isScript(record.name)
                if record.kind == .string { try sendIfScript(record.name, record.value) }
            }
        }
    }

    private func finishRound() throws(CLIError) {
        var unknown: [Int: [[UInt8]]] = [:]
        for (key, record) in exchange(&changes, with: [:]) {
            let expiry: [[UInt8]] = record.expiry.map { [word("PXAT"), word(max($0.milliseconds, 1))] } ?? []
            switch record.kind {
            case .delete: try send(RedisRequest("UNLINK", key.bytes), in: key.database)
            case .string: try send(RedisRequest(words: [word("SET"), key.bytes, record.value] + expiry), in: key.database)
            default: unknown[key.database, default: []].append(key.bytes)
            }
        }
        for (database, keys) in unknown {
            for group in try ring.groups(of: keys, in: database) {
                for (name, key) in zip(group, try ring.dump(group, in: database)) {
                    try send(key.map(Self.restoring) ?? RedisRequest("UNLINK", name), in: database)
                }
            }
        }
        try drain()
        guard exchange(&haveFunctionsChanged, with: false), only == nil, case let libraries = try ring.libraries() else { return }
        // A server from before Redis 7 has no functions, which matters only if the ring has some.
        guard !libraries.isEmpty else { return _ = try target.exchange([RedisRequest("FUNCTION FLUSH")], in: 0) }
        _ = try target.ask(RedisRequest("FUNCTION RESTORE", DumpPayload.encode(libraries: libraries), word("FLUSH")))
    }

    // MARK: Writing to the server

    private static func restoring(_ key: DumpedKey) -> RedisRequest {
        RedisRequest("RESTORE", key.name, word(key.expiry.map { max($0, 1) } ?? 0), key.payload, word("REPLACE"), word("ABSTTL"))
    }

    private func sendIfScript(_ name: [UInt8], _ text: [UInt8]) throws(CLIError) {
        guard Space(of: name, in: Space.scriptSlot) == .scripts, Space.isScript(name) else { return }
        try send(RedisRequest("SCRIPT LOAD", text), in: 0)
    }

    private func empty(_ database: Int?) throws(CLIError) {
        try drain()
        _ = try target.ask(RedisRequest(database == nil ? "FLUSHALL" : "FLUSHDB"), in: database ?? 0)
    }

    private func send(_ request: RedisRequest, in database: Int) throws(CLIError) {
        pipelines[database, default: []].append(request)
        pipelinedBytes += request.bytes.count
        if pipelinedBytes >= Self.pipelineBytes { try drain() }
    }

    private func drain() throws(CLIError) {
        pipelinedBytes = 0
        for (database, requests) in exchange(&pipelines, with: [:]) {
            do throws(CLIError) {
                for reply in try target.exchange(requests, in: database) { _ = try target.checked(reply) }
            } catch {
                throw CLIError(message: "\(error.message); its copy is incomplete: export again with -flush", code: error.code)
            }
        }
    }
}
