/// What catch-up has transferred since the node started.
package struct SyncCounters: Equatable, Sendable {
    /// Table entries sent to and received from other nodes.
    package var bytesSent: UInt64 = 0
    package var entriesTaken: UInt64 = 0
    package var bytesTaken: UInt64 = 0
    /// Local entries that matched the source's, and so were not transferred.
    package var entriesKept: UInt64 = 0
    package var copiesTaken: UInt64 = 0
    /// Surplus copies that were dropped, and their contents.
    package var copiesDropped: UInt64 = 0
    package var keysDropped: UInt64 = 0
    package var bytesDropped: UInt64 = 0
    /// Corrupt entries that were repaired.
    package var entriesRepaired: UInt64 = 0

    package init() {}
}
