import TorcModel

/// One attempt of a cross-slot transaction. Its order is its priority: the older transaction wins a conflict.
package struct TransactionID: Hashable, Comparable, Sendable {
    /// The start of the first attempt, so a transaction that keeps losing becomes the oldest.
    package let startedAt: Timestamp
    package let request: RequestID
    package var attempt: UInt32

    package init(startedAt: Timestamp, request: RequestID, attempt: UInt32 = 0) {
        (self.startedAt, self.request, self.attempt) = (startedAt, request, attempt)
    }

    /// A later attempt comes before the earlier ones of its transaction.
    package static func < (left: TransactionID, right: TransactionID) -> Bool {
        (left.startedAt, left.request.origin, left.request.number, right.attempt)
            < (right.startedAt, right.request.origin, right.request.number, left.attempt)
    }
}
