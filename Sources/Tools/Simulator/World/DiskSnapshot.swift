import TorcCluster
import TorcModel

/// All that a folder had at one moment: a backup of it, or a copy for another machine.
struct DiskSnapshot {
    let state: DiskState
    let position: UInt64
    let ring: RingID?
    let incarnation: UInt64
    let diskID: DiskID
}
