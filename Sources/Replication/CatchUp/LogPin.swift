import TorcBase
import TorcModel

/// That a node which copies a shard from here will ask for its log beyond a version.
struct LogPin {
    let node: NodeID
    let after: Version
    let until: Instant
}
