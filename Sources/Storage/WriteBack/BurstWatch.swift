/// Decides when the write-back pauses for a burst of writes that it cannot keep up with.
///
/// A low priority gives up the processors, but not the disk: checkpoints and compactions delay every sync of the log. So the
/// write-back waits for the end of the burst, as long as the log has room.
///
/// Invariants: it pauses only while between 1/8 and 7/8 of `DiskTuning.behindBytesMax` are unread, so no writer waits because of a
/// pause. A burst that outlasts that room is a lasting load, and gets no further pause until the write-back has caught up.
struct BurstWatch {
    private static let interval: Duration = .milliseconds(500)

    private let bytesPerSecondMin: Double
    private let room: Range<Int>
    private var latest: (time: ContinuousClock.Instant, logBytes: Int)?
    private var isBursting: Bool = false
    private var isRoomSpent: Bool = false

    init(_ tuning: DiskTuning) {
        bytesPerSecondMin = tuning.burstBytesPerSecond
        room = tuning.behindBytesMax / 8..<tuning.behindBytesMax / 8 * 7
    }

    /// - Parameter logBytes: all that have come to the log.
    mutating func wantsPause(logBytes: Int, unreadBytes: Int, at now: ContinuousClock.Instant) -> Bool {
        let (since, before): (ContinuousClock.Instant, Int) = latest ?? (now, logBytes)
        if latest == nil || now - since >= Self.interval {
            isBursting = latest != nil && Double(logBytes - before) >= (now - since) / .seconds(1) * bytesPerSecondMin
            latest = (now, logBytes)
        }
        if !room.contains(unreadBytes) { isRoomSpent = unreadBytes >= room.upperBound }
        return isBursting && room.contains(unreadBytes) && !isRoomSpent
    }
}
