import TorcModel
import TorcRequests

/// Receives the answers to clients' requests. Each token is answered once.
package protocol Replies: AnyObject {
    /// - Parameter server: the node that served the request.
    func complete(_ token: UInt64, with outcome: Outcome, servedBy server: NodeID)

    /// Like `complete`, but `answer` is valid only during the call.
    func answer(_ token: UInt64, _ answer: AnswerView, servedBy server: NodeID)

    /// Confirms the results of a group of GETs (`Reception.unconfirmed`), instead of calling `complete` for each.
    /// - Parameter token: the token of the first GET.
    func confirm(_ token: UInt64)

    /// The next piece of a long reply, in RESP; `complete` brings the last.
    func take(_ piece: ArraySlice<UInt8>, ofReplyTo token: UInt64) -> PieceReception

    /// Drops the pieces of a long reply, so that its command can run again.
    /// - Returns: false if its client has sent a later command, whose effect the new reply might show.
    func discardPieces(ofReplyTo token: UInt64) -> Bool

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
    package func discardPieces(ofReplyTo token: UInt64) -> Bool { false }

    package func answer(_ token: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        complete(token, with: Outcome(answer), servedBy: server)
    }
}
