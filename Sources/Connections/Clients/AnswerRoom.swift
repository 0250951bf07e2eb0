/// What answers that clients have not taken may have of a node's memory.
///
/// Most client libraries write a pipeline whole before they read an answer. A node that did not read on until its answers
/// are taken would wait for a client that waits for it; so it reads on and keeps them:
///
///     all unread answers together      who has more than `outputBytesToPause` of them
///     up to half of `outputBytesMax`   is read on, however many it has
///     from there on                    is not, and is closed once it has taken none for `answerPatience`
///     beyond `outputBytesMax`          who has most of them is closed at once
///
/// So a client that reads as it writes is only slowed down, and one that never reads keeps room from others for a few
/// seconds at the most. Large values that the table has too are counted whole: it may let go of them before the client
/// has read them.
package struct AnswerRoom {
    package static let lookInterval = Duration.milliseconds(100)

    private let bytesMax: Int
    private let bytesToPause: Int
    private let patience: UInt64
    /// Of all connections.
    package var unreadBytes = 0 {
        didSet { unreadBytesToPause = isShort ? bytesToPause : .max }
    }
    /// How much one connection may have of them and be read on.
    private(set) var unreadBytesToPause = Int.max

    package init(_ limits: ClientLimits) {
        bytesMax = limits.outputBytesMax
        bytesToPause = limits.outputBytesToPause
        patience = limits.answerPatience
    }

    var isShort: Bool { unreadBytes > bytesMax / 2 }
    var isUsedUp: Bool { unreadBytes > bytesMax }

    /// Whether a client keeps room from others that it makes no use of.
    /// - Parameter time: since it took something, in milliseconds.
    func isStuck(_ bytes: Int, for time: UInt64) -> Bool { bytes > bytesToPause && time >= patience }
}
