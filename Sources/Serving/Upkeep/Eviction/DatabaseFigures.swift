/// What one node knows of a database, for STATUS, INFO and metrics. Sums over all nodes are those of the ring.
package struct DatabaseFigures: Equatable, Sendable {
    package let number: UInt8
    /// In the slots that the node leads. The bytes are those that count for `maxmemory`.
    package var keys: UInt64 = 0
    package var bytes: UInt64 = 0
    /// Since the node started.
    package var hits: UInt64 = 0
    package var misses: UInt64 = 0
    package var evictedKeys: UInt64 = 0

    package init(number: UInt8) { self.number = number }
}
