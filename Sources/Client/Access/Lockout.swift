/// Keeps a client that was turned away from trying again with each request: each try costs a node a handshake and a slow hash.
/// For a while requests fail at once, with the same error. Times are milliseconds on the loop's clock.
struct Lockout {
    private static let pauseMin: UInt64 = 500
    private static let pauseMax: UInt64 = 8_000

    let error: TorcError
    private let pause: UInt64
    let end: UInt64

    /// - Parameter last: the one before, where no server has answered since.
    init(_ error: TorcError, at time: UInt64, after last: Lockout?) {
        self.error = error
        // Lines that were opened together count as one try.
        pause = last.map { time < $0.end ? $0.pause : min(2 * $0.pause, Self.pauseMax) } ?? Self.pauseMin
        end = time + pause
    }
}
