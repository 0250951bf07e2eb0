import Synchronization

/// The size of a store's files and RocksDB's gauges, as they were about a second ago.
///
/// The loop only reads the latest sample. Even listing a folder can wait for a stuck disk, and the node must then still answer its
/// peers, to tell them what is wrong.
final class DiskGauges: Sendable {
    struct Sample: Sendable {
        let rocks: RocksGauges
        /// RocksDB's tables and the files of the log.
        let diskBytes: UInt64
        fileprivate let time: ContinuousClock.Instant = .now

        fileprivate init(_ database: RocksDatabase, _ logFolder: String) {
            rocks = RocksGauges(of: database)
            diskBytes = FileSystem.names(in: logFolder).reduce(rocks.tableFileBytes) {
                $0 + UInt64(FileSystem.size(of: "\(logFolder)/\($1)") ?? 0)
            }
        }
    }

    private static let intervalMin: Duration = .milliseconds(500)

    private let logFolder: String
    private let sample: Mutex<Sample>

    init(_ database: RocksDatabase, logFolder: String) {
        self.logFolder = logFolder
        sample = Mutex(Sample(database, logFolder))
    }

    var latest: Sample { sample.withLock { $0 } }

    /// For a thread that may wait.
    func refresh(_ database: RocksDatabase) {
        guard .now - latest.time >= Self.intervalMin else { return }
        let new: Sample = Sample(database, logFolder)
        sample.withLock { $0 = new }
    }
}
