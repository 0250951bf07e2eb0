/// How many keys there are that have not expired, and how many of them will.
package struct KeyCounts: Equatable, Sendable {
    package var keys: UInt64
    package var expiring: UInt64

    package init(keys: UInt64 = 0, expiring: UInt64 = 0) {
        self.keys = keys
        self.expiring = expiring
    }
}
