import TorcModel
import TorcStore

/// Finds copies that do not hold what was written to them, keeps them from spreading, and repairs them from another member.
///
/// Three things find corruption: an entry's checksum when a write reads it (`+Checksums`), the scrub (`+Scrub`), and the comparison of the
/// members' digests (`+Vouch`). `+Mend` repairs a copy; `+Dispute` stops a slot whose right copy cannot be told.
final class Integrity {
    unowned let host: any IntegrityHost
    let settings: ReplicatorSettings
    let store: any Store
    let sync: SyncReport
    var scrubs: ScrubRound
    /// Slots in which an entry has just failed its checksum.
    var corruptSlots: [Slot] = []

    init(host: any IntegrityHost, sync: SyncReport) {
        self.host = host
        self.sync = sync
        settings = host.settings
        store = host.store
        scrubs = ScrubRound(bytesPerSecond: settings.scrubBytesPerSecond, interval: settings.scrubInterval, now: host.now)
    }
}

protocol IntegrityHost: PartHost {
    var isReader: Bool { get }
    func isConfigured(_ slot: Slot) -> Bool
    func isAlone(_ replica: Replica) -> Bool
    func nextFetchNumber() -> UInt64

    // The table
    func latestEntry(_ key: [UInt8], of replica: Replica) -> Entry?
    func change(_ key: [UInt8], from old: Entry?, to new: Entry?, in replica: Replica)

    // The stream, in which digests travel
    func hurryStream(of replica: Replica)
    func sendStreamsWhole()

    // Requests that wait for the slot
    func takeUpAgain(_ replica: Replica, _ leadership: Leadership)
    func takeUpHeld(of leadership: Leadership)
    func hurryReads()
    /// Forgets the keyspace events of a write that was computed and not entered.
    func discardEvents(of replica: Replica)
}
