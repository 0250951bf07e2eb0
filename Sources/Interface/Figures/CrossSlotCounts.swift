/// The cross-slot transactions that one node has coordinated since its start.
package struct CrossSlotCounts {
    package var completed: UInt64 = 0
    /// Attempts that lost a reservation, to an older transaction or to a failover.
    package var retries: UInt64 = 0
    /// Executions of their commands. Each round of fetches adds one.
    package var runs: UInt64 = 0

    package init() {}
}
