/// What came of a purge: which copies a node has given up that it need not have.
package struct PurgeReport: Equatable, Sendable {
    package let copies: UInt64
    package let keys: UInt64
    package let bytes: UInt64
    /// Copies that are to go and cannot yet, and what the first of them waits for.
    package let left: Int
    package let waitingFor: String?
}
