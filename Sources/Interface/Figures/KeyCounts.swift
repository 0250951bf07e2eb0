/// The number of live keys, and how many of them have a TTL.
package struct KeyCounts: Equatable, Sendable {
    package var keys: UInt64
    package var expiring: UInt64

    package init(keys: UInt64 = 0, expiring: UInt64 = 0) {
        self.keys = keys
        self.expiring = expiring
    }
}
