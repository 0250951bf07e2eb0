import TorcBase
import TorcInterface
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// The protocol of one client connection. It decodes requests and encodes their answers in order. `ClientConnection` owns the stream.
package protocol Conversation: AnyObject {
    var speaks: ProtocolKind { get }
    /// Requests whose answers are not in `output` yet.
    var openRequests: Int { get }
    /// Bytes of all answers that are not written yet.
    var answerBytes: Int { get }
    /// Whether answers are ready to be written.
    var hasOutput: Bool { get }
    /// Answers that are ready to be written.
    var output: Output { get }
    /// True while the next request must wait for one that is under way.
    var isBlocked: Bool { get }
    /// True while it counts as a blocked client, as in BLPOP.
    var isWaiting: Bool { get }
    /// True if its client has turned the replies off.
    var isMuted: Bool { get }
    /// True while its own command is changing the ring's users.
    var isChangingUsers: Bool { get }
    /// The buffered input.
    var pendingBytes: Int { get }
    /// Those of them that no open request stands for.
    var untakenBytes: Int { get }
    /// The sequence of the next request.
    var nextSequence: UInt64 { get }

    /// Applies a new ACL; nil is unrestricted.
    /// - Returns: whether its open requests and subscriptions are still allowed.
    func obey(_ rights: Rights?) -> Bool
    /// Called when `Clients.layout` has changed.
    func followLayout()
    func append(_ bytes: UnsafeRawBufferPointer)
    /// Shows the buffered request for prefetching, if there is exactly one and it is a plain GET or SET.
    func lookAhead(_ see: (RequestView) -> Void)
    /// Submits the next buffered request, or several.
    /// - Parameter openMax: the limit on open requests.
    func takeNext(openMax: Int) -> ConversationStep
    /// The client may be gone, so a request must not wait for other clients or stream without end. Other work goes on.
    func hurry()
    /// The input has ended, so an unfinished request is discarded.
    func endInput()
    /// Drops the buffered input, and answers it with `reason`.
    func dropInput(_ reason: String)
    func clearOutput()
    /// The connection has closed.
    func close()

    // Answers; for a sequence that is not open they do nothing.
    func complete(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID)
    /// Like `complete`, but `answer` is valid only during the call.
    func answer(_ sequence: UInt64, _ answer: AnswerView, servedBy server: NodeID)
    /// Confirms the group of reads that starts at `sequence`, and returns its size.
    func confirm(_ sequence: UInt64) -> Int
    func completeStatus(_ sequence: UInt64, _ text: [UInt8])
    func refuse(_ sequence: UInt64, _ reason: String)
    /// Offers a piece of a long reply ahead of its outcome.
    func take(_ piece: ArraySlice<UInt8>, ofReplyTo sequence: UInt64) -> PieceReception
    /// See `Replies.discardPieces`.
    func discardPieces(ofReplyTo sequence: UInt64) -> Bool
    /// Reports the writes of its cross-slot transaction, for client-side caching.
    func noteTransaction(writes: [KeyChange.Write], reported: KeyChange.Write)
}

extension Conversation {
    package var untakenBytes: Int { pendingBytes }
    package var isMuted: Bool { false }
    package var isChangingUsers: Bool { false }
    package func followLayout() {}
    package func answer(_ sequence: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        complete(sequence, with: Outcome(answer), servedBy: server)
    }
    package func take(_ piece: ArraySlice<UInt8>, ofReplyTo sequence: UInt64) -> PieceReception { .withTheLast }
    package func discardPieces(ofReplyTo sequence: UInt64) -> Bool { false }
    package func noteTransaction(writes: [KeyChange.Write], reported: KeyChange.Write) {}
}

package enum ConversationStep {
    case taken
    /// All input was submitted, and the conversation is ready for more.
    case takenAll
    case needsBytes
    /// `isBlocked`.
    case blocked
    /// No more is taken; the connection is to be closed when all is answered.
    case ends
    /// It is HTTP: the connection is to be closed at once.
    case isHTTP
}
