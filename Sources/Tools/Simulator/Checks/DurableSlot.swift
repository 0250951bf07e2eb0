import TorcModel
import TorcReplication
import TorcWire

/// What a disk durably has of one shard: what a vow of its node may rely on.
struct DurableSlot {
    private(set) var configuration: Configuration?
    private(set) var isWhole = false
    private var isSealed = false
    private(set) var accepted: Acceptance?
    /// The last version that is there.
    private(set) var position = Version.zero

    init() {}

    init(_ shard: ShardID, on disk: DiskState) {
        let replica = Replica.asStored(shard, record: disk.meta[.shard(shard)], progress: disk.meta[.progress(shard)])
        configuration = replica?.configuration
        isWhole = replica?.holding == .whole
        accepted = replica?.acceptor.accepted
        isSealed = replica?.isSealed == true
        position = max(replica?.log.position ?? .zero, disk.logEnd(of: shard.firstSlot))
    }

    /// Whether it knows `present` and nothing of a successor, and has all with which that begins.
    func isAtEase(in present: Configuration) -> Bool {
        configuration == present && !isSealed && covers(present.base)
    }

    /// Whether everything up to `version` is there.
    func covers(_ version: Version) -> Bool { isWhole && position >= version }

    /// Whether it vouches for `next` to follow its configuration.
    func hasAccepted(_ next: Configuration) -> Bool {
        accepted?.value == next || (configuration?.epoch ?? 0) >= next.epoch
    }
}
