import TorcModel
import TorcReplication
import TorcStore

extension ReplicatorAccess {
    @inline(__always) package var census: SlotCensus { replicator.census }
    @inline(__always) package var wallTime: Timestamp { replicator.wallTime }
    @inline(__always) package var failure: StoreError? { replicator.failure }
    @inline(__always) package var integrity: Integrity { replicator.integrity }
    @inline(__always) package var confirmations: Confirmations { replicator.confirmations }

    /// - Returns: nil if the store has failed, which stops the node.
    package func readStore<Value>(_ read: () throws(StoreError) -> Value?) -> Value? {
        do { return try read() } catch { replicator.fail(error) }
        return nil
    }
}
