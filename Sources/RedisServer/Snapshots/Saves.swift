import TorcConnections
import TorcConsole
import TorcRedis
import TorcSnapshot
import TorcUV

/// SAVE and BGSAVE: writes a `RingSnapshot` to the node's data folder.
///
/// Invariant: a save counts, and replaces the earlier file, only once its file is whole and synced.
final class Saves {
    static let fileName: String = "dump.rdb"

    /// In Unix seconds; nil before the first save.
    private(set) var lastSuccess: UInt64?
    /// `RingView.appliedWriteCount` when the last successful save began.
    private(set) var savedWriteCount: UInt64 = 0
    private(set) var count: Int = 0
    private(set) var hasLastFailed: Bool = false
    private(set) var lastDuration: Duration?
    private var running: (snapshot: RingSnapshot, since: ContinuousClock.Instant)?

    /// Nil unless a save is under way.
    var runningTime: Duration? { running.map { ContinuousClock.now - $0.since } }

    /// - Parameter onEnd: gets why the save has failed, or nil. It is never called before this returns.
    func begin(at redis: RedisNode, onEnd: @escaping (RedisFault?) -> Void = { _ in }) throws(RedisFault) {
        guard let folder = redis.dataFolder else {
            throw RedisFault("ERR this node keeps no data on disk; torc backup saves the ring's data")
        }
        guard running == nil else { throw RedisFault("ERR Background save already in progress") }
        let (snapshot, clients): (RingSnapshot, Clients) = (try RingSnapshot(at: redis), redis.clients)
        running = (snapshot, .now)
        let writeCount: UInt64 = clients.ring?.appliedWriteCount ?? 0
        snapshot.begin { [self] result in
            Work(clients.loop).run({ Self.write(result, to: "\(folder)/\(Self.fileName)") }) { [self] failure in
                (lastDuration, running, hasLastFailed, count) = (runningTime, nil, failure != nil, count + 1)
                guard let failure else {
                    (lastSuccess, savedWriteCount) = (clients.loop.walltime / 1_000, writeCount)
                    return onEnd(nil)
                }
                clients.onWarning?("saving \(Self.fileName) has failed: \(failure.message)")
                onEnd(RedisFault("ERR \(failure.message)"))
            }
        }
    }

    func close() { running?.snapshot.cancel() }

    private static func write(_ snapshot: Result<RDBSpool, CLIError>, to path: String) -> CLIError? {
        var file: BackupFile?
        do throws(CLIError) {
            let (spool, new): (RDBSpool, BackupFile) = (try snapshot.get(), try BackupFile.create(path))
            file = new
            try spool.write(to: new)
            return nil
        } catch {
            file?.discard()
            return error
        }
    }
}
