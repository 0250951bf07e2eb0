import TorcBackupFiles
import TorcConsole
import TorcFeed
import TorcModel
import TorcRequests
import TorcRingAccess

/// Writes a running ring in the form of a backup: for BACKUP, and as the snapshot from which a follower starts.
package struct RingCopy {
    private let place: RingPlace
    private let configuration: RingConfiguration
    private let older: OlderBackup?
    private let bytesPerSecond: Int
    package var filter: FeedFilter = FeedFilter()
    package var isCancelled: () -> Bool = { false }

    package init(of place: RingPlace, with configuration: RingConfiguration, since older: OlderBackup? = nil, bytesPerSecond: Int)
    {
        (self.place, self.configuration, self.older, self.bytesPerSecond) = (place, configuration, older, bytesPerSecond)
    }

    /// Does not finish the file.
    /// - Returns: also the number and the time of its cut.
    package func write(to file: any ByteSink) throws(CLIError) -> (writer: BackupWriter, cut: UInt64, time: Timestamp) {
        let head: BackupHead = BackupHead(ring: place.id, time: BackupCommand.now, slots: UInt32(Slot.count), older: older?.link)
        var writer: BackupWriter = try BackupWriter(head, configuration: configuration, write: file.write)
        let reader: CutReader = CutReader(of: place, bytesPerSecond: bytesPerSecond) { piece throws(CLIError) in
            guard !isCancelled() else { throw CLIError(message: "the snapshot was interrupted", code: .unavailable) }
            try writer.add(filter.applied(to: piece))
        }
        let branches: [Lineage.Branch?] = try reader.read(since: older) { writer.restartCounts() }
        try writer.finish(in: branches)
        return (writer, reader.cut, reader.time)
    }
}
