import TorcBase
import TorcCluster
import TorcCoordination
import TorcDefects
import TorcFeed
import TorcModel
import TorcRequests

/// Follows the change feed as `torc archive` does, asking any node each time, and keeps a copy of all slots by it. The model stands in for
/// the snapshot.
final class FeedWorkload: SideWorkload {
    /// So many nodes in a row are asked before the follower starts again.
    private static let attemptsMax: Int = 30

    private var cursor: FeedCursor?
    private var tables: [[FeedPosition]] = []
    /// The shards in the first of `tables`.
    private var shards: [Slot: ShardID] = [:]
    private var losses: [FeedPosition: Int] = [:]
    private var content: BackupWorkload.Content = [:]
    private var versions: [Slot: Version] = [:]
    /// The content at the last consistent point, and the chunks since.
    private var interval: (start: BackupWorkload.Content, chunks: [FeedChunk])?
    private(set) var pointCount: Int = 0
    /// The states between two points that have been checked, and differ from the first.
    private(set) var timeCutCount: Int = 0
    private(set) var junctionCount: Int = 0
    /// How often it has had to start again, since the nodes lacked its next entry or the ring's history had changed.
    private(set) var gapCount: Int = 0
    /// The time of the latest point that an archive could restore.
    private(set) var restorableTime: Timestamp?
    private var defect: Defect? { world.plan.settings.replication.defect }

    init(_ world: World) { super.init(world, number: 46) }

    func start() {
        clients.send(pause: .milliseconds(40)) { [unowned self] node, token in
            if let process = node.process, process.replicator.knowsAllShards {
                cursor == nil ? begin(at: process) : poll(process)
            }
            clients.answered(token, with: .notFound)
        } hear: { [unowned self] _ in
            start()
        }
    }

    /// Goes on from what the follower of another world has read. If both worlds have the same past, that is a ring whose folders were
    /// put back.
    func resume(from other: FeedWorkload) {
        (cursor, content, versions, interval) = (other.cursor, other.content, other.versions, nil)
    }

    private func begin(at node: RingNode) {
        if tables.count >= Self.attemptsMax { tables = [] }
        if tables.isEmpty { for slot in world.slots { shards[slot] = node.replicator.shard(of: slot) } }
        tables.append(node.service.feed.reply(to: FeedRequest()).shards)
        guard let progress = FeedProgress(tables: tables) else { return }
        (cursor, tables, losses, interval) = (FeedCursor(at: progress, defect: defect), [], [:], nil)
        for slot in world.slots {
            let version: Version = progress.logs.first { $0.position.log.shard == shards[slot] }?.position.version ?? .zero
            (versions[slot], content[slot]) = (version, nil)
        }
    }

    /// It takes the snapshot and checks the answers of the previous request, since the model learns of a commit only when the node's turn has ended.
    private func poll(_ node: RingNode) {
        guard var current = cursor.take() else { return }
        for slot in world.slots where content[slot] == nil { content[slot] = records(of: slot, at: versions[slot] ?? .zero) }
        while let chunk = current.next() {
            if world.slots.allSatisfy(isIntact) { check(chunk) }
            restorableTime = chunk.point?.restorableTime ?? restorableTime
            // A follower that restarts has only this.
            if clients.random.chance(permille: 50) { current = FeedCursor(at: chunk.progress, defect: defect) }
        }
        guard !current.hasLostHistory else { return gapCount += 1 }
        let wanted: [FeedPosition] = current.wanted
        let request: FeedRequest = FeedRequest(after: wanted, bookmark: FeedBookmark(of: 1, at: current.progress.positions))
        for (position, answer) in zip(wanted, node.service.feed.reply(to: request).answers) {
            if current.take(answer, after: position), case .junction = answer { junctionCount += 1 }
            if answer == .lost { losses[position, default: 0] += 1 }
            guard losses[position, default: 0] < Self.attemptsMax else { return gapCount += 1 }
        }
        cursor = current
    }

    private func records(of slot: Slot, at version: Version) -> [[UInt8]: Entry] {
        guard let model = world.checks.model(of: slot) else { return [:] }
        let names: [[UInt8]] = model.states.keys.filter { name in name.withUnsafeBytes { SlotPiece.carries($0, in: slot) } }
        return names.reduce(into: [:]) { $0[$1] = model.entry(of: $1, at: version) }
    }

    private static func areEqual(_ one: Entry?, _ other: Entry?) -> Bool {
        one?.version == other?.version && one?.value == other?.value && one?.expiry == other?.expiry
    }

    /// - Returns: false unless the model has the same record before the change, and after it.
    private func apply(_ record: FeedRecord, to content: inout BackupWorkload.Content) -> Bool {
        let (model, old): (SlotModel?, Entry?) = (world.checks.model(of: record.slot), content[record.slot]?[record.name])
        let new: Entry? = try? record.applied(to: old)
        content[record.slot, default: [:]][record.name] = new
        return Self.areEqual(old, model?.entry(of: record.name, at: Version(rawValue: record.version.rawValue - 1)))
            && Self.areEqual(new, model?.entry(of: record.name, at: record.version))
    }

    private func check(_ chunk: FeedChunk) {
        for record in (try? chunk.decodedRecords()) ?? [] where record.kind != .flush {
            guard record.version >= versions[record.slot] ?? .zero, apply(record, to: &content) else {
                return world.fail(.feed, "the change \(record.version) of slot \(record.slot) does not follow what came before")
            }
            versions[record.slot] = record.version
        }
        interval?.chunks.append(chunk)
        guard let point = chunk.point, point.isConsistent else { return }
        pointCount += 1
        for slot in world.slots {
            let (has, wanted): ([[UInt8]: Entry], [[UInt8]: Entry]) = (
                content[slot] ?? [:], records(of: slot, at: versions[slot] ?? .zero)
            )
            guard has.count == wanted.count, has.allSatisfy({ Self.areEqual($1, wanted[$0]) }) else {
                return world.fail(.feed, "slot \(slot) lacks changes at cut \(point.cut)")
            }
        }
        if let problem = problem(of: content) {
            world.fail(.feed, "the point at cut \(point.cut) \(problem)")
        }
        if let (start, chunks) = exchange(&interval, with: (content, [])) { checkTimeCuts(of: chunks, from: start) }
    }

    private func problem(of state: BackupWorkload.Content) -> String? {
        world.crossSlot?.problem(ofBackup: state, since: .zero) ?? world.databaseLocks?.problem(ofBackup: state)
    }

    /// Checks the state of each moment between two consistent points.
    private func checkTimeCuts(of chunks: [FeedChunk], from start: BackupWorkload.Content) {
        let spans: [FeedSpan] = chunks.flatMap(\.spans)
        for time in Set(spans.map(\.time)).sorted().dropFirst() {
            var cut: TimeCut = TimeCut(before: time, in: spans, defect: defect)
            var state: BackupWorkload.Content = start
            let records: [FeedRecord] = chunks.flatMap { (try? cut.applied(to: $0).decodedRecords()) ?? [] }
            if !records.isEmpty { timeCutCount += 1 }
            for record in records where record.kind != .flush && !apply(record, to: &state) {
                return world.fail(.feed, "the state at \(time) lacks a change before \(record.version) of slot \(record.slot)")
            }
            if let problem = problem(of: state) {
                return world.fail(.feed, "the state at \(time) \(problem)")
            }
        }
    }
}
