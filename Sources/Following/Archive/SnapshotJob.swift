import TorcBackupFiles
import TorcBackups
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel
import TorcRingAccess

/// Writes one snapshot of an archive, on a thread of its own. It is an ordinary backup.
final class SnapshotJob {
    struct Snapshot {
        let number: Int
        let cut: UInt64
        let digest: ContentDigest
        /// Of its keys and values.
        let bytes: UInt64
    }

    typealias Outcome = Result<Snapshot, CLIError>

    private let number: Int
    private let state: Monitor<(outcome: Outcome?, isCancelled: Bool)> = Monitor((nil, false))

    init(_ number: Int, of place: RingPlace, _ options: ArchiveOptions, _ filter: FeedFilter) throws(CLIError) {
        self.number = number
        try Background.start { [self] in
            let outcome: Outcome = Result { () throws(CLIError) in try write(place, options, filter) }
            state.withLock { $0.outcome = outcome }
        }
    }

    /// Nil while it runs.
    var result: Outcome? { state.withLock { $0.outcome } }
    var isCancelled: Bool { state.withLock { $0.isCancelled } }

    func cancel() { state.withLock { $0.isCancelled = true } }

    private func write(_ place: RingPlace, _ options: ArchiveOptions, _ filter: FeedFilter) throws(CLIError) -> Snapshot {
        let configuration: RingConfiguration = try RingConfiguration.fetch(options.backup, from: place)
        var copy: RingCopy = RingCopy(of: place, with: configuration, bytesPerSecond: options.backup.bytesPerSecond)
        (copy.filter, copy.isCancelled) = (filter, { self.isCancelled })
        let path: String = BackupStore.path(of: SegmentName.ofSnapshot(number), in: options.folder)
        let file: any ByteSink = try BackupStore(keyFile: options.backup.keyFile).create(path, expectedBytes: place.dataBytes())
        do throws(CLIError) {
            let (writer, cut, time): (BackupWriter, UInt64, Timestamp) = try copy.write(to: file)
            try file.finish()
            place.report(.backup, asOf: time)
            return Snapshot(number: number, cut: cut, digest: writer.digest, bytes: writer.sum.bytes)
        } catch {
            file.discard()
            throw error
        }
    }
}
