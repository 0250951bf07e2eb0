import TorcModel
import TorcWire

/// Who asked something of this node. Each token is answered once.
package protocol Replies: AnyObject {
    /// - Parameter server: the node that served the request.
    func complete(_ token: UInt64, with outcome: Outcome, servedBy server: NodeID)

    /// As `complete`, of what lies elsewhere: `answer` is valid only within the call.
    func answer(_ token: UInt64, _ answer: AnswerView, servedBy server: NodeID)

    /// What a GET, and those that were read with it, found holds (`Reception.unconfirmed`): instead of `complete` for each.
    /// - Parameter token: of the first of them.
    func confirm(_ token: UInt64)

    /// The next piece of a long reply, in RESP; `complete` brings the last.
    func take(_ piece: ArraySlice<UInt8>, ofReplyTo token: UInt64) -> PieceReception

    /// Comes before the outcome of a cross-slot transaction.
    /// - Parameters:
    ///   - writes: the log entries that hold its changes and nobody else's.
    ///   - reported: the entry that its outcome names, which may hold other clients' changes.
    func noteTransaction(_ token: UInt64, writes: [KeyChange.Write], reported: KeyChange.Write)
}

package enum PieceReception {
    case taken
    /// The client takes replies whole.
    case withTheLast
    case unwanted
}

extension Replies {
    package func noteTransaction(_ token: UInt64, writes: [KeyChange.Write], reported: KeyChange.Write) {}

    package func take(_ piece: ArraySlice<UInt8>, ofReplyTo token: UInt64) -> PieceReception { .withTheLast }

    package func answer(_ token: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        complete(token, with: Outcome(answer), servedBy: server)
    }
}
