/// Decides when the write-back pauses for a burst of writes that it cannot keep up with.
///
/// A low priority gives up the processors, but not the disk: checkpoints and compactions delay every sync of the log. So the
/// write-back waits for the end of the burst, as long as the log has room.
///
/// Invariants: it pauses only while between 1/32 and 7/8 of `DiskTuning.behindBytesMax` are unread, so no writer waits because of a
/// pause. A burst that outlasts that room is a lasting load, and gets no further pause until it has ended and the write-back has caught up.
struct BurstWatch {
    private static let interval: Duration = .milliseconds(500)

    private let bytesPerSecondMin: Double
    private let room: Range<Int>
    private var latest: (time: ContinuousClock.Instant, logBytes: Int)?
    private var isBursting: Bool = false
    private var isRoomSpent: Bool = false

    init(_ tuning: DiskTuning) {
        bytesPerSecondMin = tuning.burstBytesPerSecond
        // The bound is low because a write-back that competes with the burst slows it down, and so may never fall far behind.
        room = tuning.behindBytesMax / 32..<tuning.behindBytesMax / 8 * 7
    }

    /// - Parameter logBytes: all that have come to the log.
    mutating func wantsPause(logBytes: Int, unreadBytes: Int, at now: ContinuousClock.Instant) -> Bool {
        let (since, before): (ContinuousClock.Instant, Int) = latest ?? (now, logBytes)
        if latest == nil || now - since >= Self.interval {
            isBursting = latest != nil && Double(logBytes - before) >= (now - since) / .seconds(1) * bytesPerSecondMin
            latest = (now, logBytes)
        }
        if unreadBytes >= room.upperBound { isRoomSpent = true }
        if unreadBytes < room.lowerBound, !isBursting { isRoomSpent = false }
        return isBursting && room.contains(unreadBytes) && !isRoomSpent
    }
}
