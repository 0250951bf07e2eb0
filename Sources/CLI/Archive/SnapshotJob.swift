import TorcBackupFiles
import TorcBase
import TorcFeed
import TorcModel

/// Writes one snapshot of an archive, on a thread of its own. It is an ordinary backup.
final class SnapshotJob {
    typealias Outcome = Result<(cut: UInt64, bytes: UInt64), CLIError>

    let number: Int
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

    private func write(_ place: RingPlace, _ options: ArchiveOptions, _ filter: FeedFilter) throws(CLIError) -> (UInt64, UInt64) {
        let configuration: RingConfiguration = try RingConfiguration.fetch(options.backup, from: place)
        var copy: RingCopy = RingCopy(of: place, with: configuration, bytesPerSecond: options.backup.bytesPerSecond)
        (copy.filter, copy.isCancelled) = (filter, { self.isCancelled })
        let path: String = BackupStore.path(of: SegmentName.ofSnapshot(number), in: options.folder)
        let file: any ByteSink = try BackupStore(keyFile: options.backup.keyFile).create(path)
        do throws(CLIError) {
            let (writer, cut): (BackupWriter, Timestamp) = try copy.write(to: file)
            try file.finish()
            place.report(.backup, asOf: cut)
            return (cut.milliseconds, writer.sum.bytes)
        } catch {
            file.discard()
            throw error
        }
    }
}
