import TorcMembership
import TorcModel
import TorcStore

/// Fetches what this node lacks of a slot from a node that has it: the log where that reaches back far enough, else the table by copy or
/// comparison (docs/design/sync.md).
///
/// Invariant: a copy counts as whole only once it adds up to its source's digest at the same position.
final class Copier {
    unowned let host: any CopierHost
    let settings: ReplicatorSettings
    let store: any Store
    let sync: SyncReport
    var places: CopyPlaces

    init(host: any CopierHost, sync: SyncReport) {
        self.host = host
        self.sync = sync
        settings = host.settings
        store = host.store
        places = CopyPlaces(countMax: settings.pullsMax, rate: settings.changeRate, span: settings.learningTime)
    }
}

protocol CopierHost: PartHost {
    var targets: Targets { get }
    var hasLeftRing: Bool { get }
    var integrity: Integrity { get }
    func nextFetchNumber() -> UInt64
    func livingCopies(of replica: Replica) -> Int

    // Configurations
    func adopt(_ configuration: Configuration, of replica: Replica)
    func reconcile(_ replica: Replica, epoch: Epoch, with node: NodeID)
    func declare(_ replica: Replica)
    func deferHeld(_ replica: Replica)
    func retryParkedAccept(of replica: Replica)

    // The log
    func follows(_ entries: some Collection<LogEntry>, _ previous: Version, in epoch: Epoch) -> Bool
    func append(_ entries: some Collection<LogEntry>, to replica: Replica)
    func truncate(_ replica: Replica, after version: Version)
    func advanceCommit(of replica: Replica, to version: Version, isSettled: Bool)

    // The table
    func put(_ entry: Entry, key: [UInt8], in replica: Replica)
    func remove(key: [UInt8], in replica: Replica)
    func change(_ key: [UInt8], from old: Entry?, to new: Entry?, in replica: Replica)
    func noteExpiry(from old: Timestamp?, to new: Timestamp?, in replica: Replica)

    // Capacity
    func hasRoomForTable(of replica: Replica) -> Bool
    func putOff(_ replica: Replica)
    func isPutOff(_ slot: Slot) -> Bool
}
