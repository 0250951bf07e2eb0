import TorcBase
import TorcModel

/// Keeps the log after a version for a node that is copying the shard from here.
struct LogPin {
    let node: NodeID
    let after: Version
    let until: Instant
}
