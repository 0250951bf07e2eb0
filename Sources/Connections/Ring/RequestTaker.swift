import TorcCoordination
import TorcModel

/// Who carries out what clients ask of keys: the node's coordinator. Answers that are not there at once come through
/// `Clients`, as its `Replies`.
package protocol RequestTaker: AnyObject {
    func take(_ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool) -> Int
    func submit(
        _ operation: Operation, key: [UInt8], slot: Slot?, consistency: Consistency, token: UInt64, request: ClientRequest?)
    func giveBack(_ procedure: Procedure, in slot: Slot)
    func endWaiting(_ token: UInt64)
    func hasBlocked(_ token: UInt64) -> Bool
    func isWaiting(_ token: UInt64) -> Bool
    func prefetch(_ requests: UnsafeBufferPointer<RequestView>)
}

extension Coordinator: RequestTaker {}
