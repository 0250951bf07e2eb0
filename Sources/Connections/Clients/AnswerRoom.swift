/// Bounds the memory of answers that clients have not read.
///
/// Most libraries write a whole pipeline before they read. Pausing such a client would deadlock it, so the node buffers its answers:
///
///     all unread answers together      a client with more than `outputBytesToPause`
///     up to half of `outputBytesMax`   is still served
///     above that                       is paused, and closed if it reads nothing for `answerPatience`
///     above `outputBytesMax`           the client with the most is closed at once
///
/// So a client that reads is only slowed down, and one that never reads holds memory for a few seconds. Large values that the table shares
/// count in full, since the table may drop them first.
package struct AnswerRoom {
    package static let lookInterval = Duration.milliseconds(100)

    private let bytesMax: Int
    private let bytesToPause: Int
    private let patience: UInt64
    /// The sum over all connections.
    package var unreadBytes = 0 {
        didSet { unreadBytesToPause = isShort ? bytesToPause : .max }
    }
    /// A connection with more unread bytes than this is paused.
    private(set) var unreadBytesToPause = Int.max

    package init(_ limits: ClientLimits) {
        bytesMax = limits.outputBytesMax
        bytesToPause = limits.outputBytesToPause
        patience = limits.answerPatience
    }

    var isShort: Bool { unreadBytes > bytesMax / 2 }
    var isUsedUp: Bool { unreadBytes > bytesMax }

    /// Whether a client holds scarce memory without reading.
    /// - Parameter time: milliseconds since it last read.
    func isStuck(_ bytes: Int, for time: UInt64) -> Bool { bytes > bytesToPause && time >= patience }
}
