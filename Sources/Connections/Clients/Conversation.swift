import TorcBase
import TorcCoordination
import TorcModel
import TorcProtocol
import TorcRedis

/// What is said on one client connection, in its protocol: requests out of bytes, and answers, in the order of their
/// requests, into bytes. `ClientConnection` owns the stream, and when it is read.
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
    /// Whether nothing more is taken up before something that is under way is done.
    var isBlocked: Bool { get }
    /// True while it counts as a blocked client, as in BLPOP.
    var isWaiting: Bool { get }
    /// True while its own command is changing the ring's users.
    var isChangingUsers: Bool { get }
    /// Bytes that have come and are not taken up.
    var pendingBytes: Int { get }
    /// The sequence of the next request.
    var nextSequence: UInt64 { get }

    /// What it may do from now on; nil: everything.
    /// - Returns: whether what it has under way, or listens to, is still allowed.
    func obey(_ rights: Rights?) -> Bool
    /// Called when `Clients.layout` has changed.
    func followLayout()
    func append(_ bytes: UnsafeRawBufferPointer)
    /// Shows the next request of what was appended, if there is one only and it is a plain one.
    func lookAhead(_ see: (RequestView) -> Void)
    /// Takes up the next request of what was appended, or some of them.
    /// - Parameter openMax: the next one is not taken up where so many are open.
    func takeNext(openMax: Int) -> ConversationStep
    /// The client may be gone, so a request must not wait for other clients or stream without end. Other work goes on.
    func hurry()
    /// Nothing more will come: what is left is no request.
    func endInput()
    /// What has come and is not taken up is dropped, and `reason` is the answer to it.
    func dropInput(_ reason: String)
    func clearOutput()
    /// The connection has closed.
    func close()

    // Answers; for a sequence that is not open they do nothing.
    func complete(_ sequence: UInt64, with outcome: Outcome, servedBy server: NodeID)
    /// As `complete`, of what is valid only within the call.
    func answer(_ sequence: UInt64, _ answer: AnswerView, servedBy server: NodeID)
    /// What was found for this one, and for those that were read with it, holds.
    /// - Returns: how many.
    func confirm(_ sequence: UInt64) -> Int
    func completeStatus(_ sequence: UInt64, _ text: [UInt8])
    func refuse(_ sequence: UInt64, _ reason: String)
    /// Offers a piece of a long reply ahead of its outcome.
    func take(_ piece: ArraySlice<UInt8>, ofReplyTo sequence: UInt64) -> PieceReception
    /// Reports the writes of its cross-slot transaction, for client-side caching.
    func noteTransaction(writes: [KeyChange.Write], reported: KeyChange.Write)
}

extension Conversation {
    package var isChangingUsers: Bool { false }
    package func followLayout() {}
    package func take(_ piece: ArraySlice<UInt8>, ofReplyTo sequence: UInt64) -> PieceReception { .withTheLast }
    package func noteTransaction(writes: [KeyChange.Write], reported: KeyChange.Write) {}
}

package enum ConversationStep {
    case taken
    /// The same, of all that has come; nothing keeps the next from being taken.
    case takenAll
    case needsBytes
    /// `isBlocked`.
    case blocked
    /// No more is taken; the connection is to be closed when all is answered.
    case ends
    /// It is HTTP: the connection is to be closed at once.
    case isHTTP
}
