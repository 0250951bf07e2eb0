import TorcModel
import TorcRequests

/// Runs clients' requests on keys; in a node this is the coordinator. Answers that are not immediate arrive through `Replies`.
package protocol RequestTaker: AnyObject {
    /// True if pipelines have to slow down, or requests will be refused.
    var isNearlyFull: Bool { get }

    func submitInPlace(_ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool)
        -> Int
    func submit(
        _ operation: Operation, key: [UInt8], slot: Slot?, consistency: Consistency, token: UInt64, request: ClientRequest?)
    func submit(_ bundle: CommandBundle, mayShare: Bool, token: UInt64)
    func giveBack(_ procedure: Procedure, in slot: Slot)
    func onConnectionOpened(token: UInt64)
    func abandonRequests(before ends: [UInt64])
    func endWaiting(_ token: UInt64)
    func hasBlocked(_ token: UInt64) -> Bool
    func isWaiting(_ token: UInt64) -> Bool
    func prefetch(_ requests: UnsafeBufferPointer<RequestView>)
}
