import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// What a disk durably has of one shard: what a vow of its node may rely on.
struct DurableSlot {
    private(set) var configuration: Configuration?
    private(set) var isWhole = false
    private var isSealed = false
    private var record: [UInt8]?
    private var shard: ShardID?
    private(set) var accepted: Acceptance?
    /// The last version that is there.
    private(set) var position = Version.zero

    init() {}

    /// - Parameter known: an earlier result for that shard, which saves decoding the same record again.
    init(_ shard: ShardID, on disk: DiskState, known: DurableSlot? = nil) {
        let record: [UInt8]? = disk.meta[.shard(shard)]
        if let known, known.record == record, known.shard == shard {
            self = known
        } else if let replica = Replica.asStored(shard, record: record, progress: nil) {
            (self.record, configuration, accepted) = (record, replica.configuration, replica.acceptor.accepted)
            (isWhole, isSealed) = (replica.holding == .whole, replica.isSealed)
        }
        self.shard = shard
        // A shard's progress begins with its commit position.
        var progress: ByteReader = ByteReader(self.record == nil ? [] : disk.meta[.progress(shard)] ?? [])
        position = max((try? progress.read()) ?? .zero, disk.logEnd(of: shard.firstSlot))
    }

    func holds(_ slot: Slot) -> Bool { configuration?.slots.contains(slot) == true }

    /// Whether it knows `present` and nothing of a successor, and has all with which that begins.
    func isAtEase(in present: Configuration) -> Bool {
        configuration == present && !isSealed && covers(present.base)
    }

    /// Whether everything up to `version` is there.
    func covers(_ version: Version) -> Bool { isWhole && position >= version }

    /// Whether it vouches for `next` to follow its configuration.
    func hasAccepted(_ next: Configuration) -> Bool {
        accepted?.value.outcomes.contains(next) == true || (configuration?.epoch ?? 0) >= next.epoch
    }
}
