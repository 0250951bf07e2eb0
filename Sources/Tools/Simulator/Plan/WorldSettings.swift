import TorcAdmin
import TorcMembership
import TorcModel
import TorcReplication
import TorcServing

/// What kind of world a run lives in: the ring's settings and how its network, disks and clocks behave when
/// nothing goes wrong.
package struct WorldSettings: Sendable {
    package var replicas = 3
    /// Slots that exist; so few that every one of them sees much.
    package var slots = 4
    package var keysPerSlot = 2
    /// Whether the slot is there in which the ring keeps its settings.
    package var hasSettings = false
    /// Whether clients send scripts, and the first slot is that of database 1.
    package var hasScripts = false
    package var hasCollections = false
    package var hasRelocations = false
    package var hasCrossSlot: Bool = false
    /// The layout that the ring is founded with.
    package var layout: DatabaseLayout = .auto
    package var hasFollower: Bool = false
    package var hasFlushes: Bool = false
    package var hasLongCommands: Bool = false
    /// Whether most keys are on disk only, so that requests are parked.
    package var hasColdEntries: Bool = false
    /// True if the members found the ring together; otherwise the first founds it and the others join.
    package var isFoundedFromList: Bool = false
    package var hasChannels = false
    package var hasTracking: Bool = false
    /// The policy of the database of `CacheWorkload`; nil if the world has none.
    package var cachePolicy: EvictionPolicy?
    /// The number of the node that is a reader; nil: none is.
    package var reader: Int?
    /// Machines with a gateway, numbered after those of the plan.
    package var gateways: Int = 0
    /// Whether gateways crash, pause and stop too.
    package var gatewaysFail: Bool = false
    /// Whether clients stay away from the nodes of the ring.
    package var clientsUseOnlyGateways: Bool = false
    /// Whether nodes relay around a broken link. Without that, the replication protocol has to cope with it.
    package var watchesReach: Bool = true
    /// Whether nodes look for degraded ones.
    package var watchesHealth: Bool = false
    /// Where the sequence numbers of the slots and the ticket counters of the nodes stand when the clients begin.
    package var firstSequence: UInt64 = 0
    package var firstTicket: UInt64 = 0
    package var replication = ReplicatorSettings()
    package var serving: ServingSettings = ServingSettings()
    package var membership = MembershipSettings()
    package var evictAfter = Duration.seconds(60)

    package var latency: ClosedRange<Duration> = .microseconds(50) ... .milliseconds(4)
    package var packetLossPermille = 0
    package var packetTwicePermille = 0
    /// How often one side of a connection that breaks hears nothing of it, and goes on until the silence is too long.
    package var unheardBreakPermille = 150
    package var syncTime: ClosedRange<Duration> = .microseconds(100) ... .milliseconds(3)
    /// How long a node gathers inputs before it has its turn.
    package var turnDelay: ClosedRange<Duration> = .zero ... .microseconds(200)
    /// How long a node takes over a table of targets, beside its turns.
    package var targetsTime: ClosedRange<Duration> = .microseconds(100) ... .milliseconds(60)
    /// How far wall clocks are apart at most, jumps included.
    package var skewMax = Duration.zero
    /// Whether one of them may be wrong by years, which clients are not to notice.
    package var missetsClock = false

    package init() {}
}
