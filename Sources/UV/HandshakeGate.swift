/// Shares the loop between TLS handshakes and everything else.
///
/// A handshake costs as much as hundreds of requests, and anybody may start one. So handshakes wait here and run in short
/// slices, each followed by a rest of the same length: however many there are, they take about half of the time at most.
/// Those that have begun go first, so that work already done is not lost to a timeout.
package final class HandshakeGate {
    private static let sliceNanoseconds: UInt64 = 2_000_000
    /// A slice that took longer was interrupted by the system.
    private static let restNanosecondsMax: UInt64 = 10_000_000

    private let loop: Loop
    private var begun: ArraySlice<Stream> = []
    private var fresh: ArraySlice<Stream> = []
    private var isDue = false
    /// Time that handshakes have taken since the last rest.
    private var spent: UInt64 = 0
    private lazy var timer = Timer(loop) { [weak self] in self?.runSlice() }

    package init(_ loop: Loop) { self.loop = loop }

    func add(_ stream: Stream, hasBegun: Bool) {
        if hasBegun { begun.append(stream) } else { fresh.append(stream) }
        guard !isDue else { return }
        isDue = true
        timer.start(after: .zero)
    }

    private func runSlice() {
        while spent < Self.sliceNanoseconds {
            guard let stream = begun.popFirst() ?? fresh.popFirst() else {
                (begun, fresh, isDue) = ([], [], false)
                return
            }
            let start = loop.now
            stream.takeUnread()
            spent += loop.now - start
        }
        timer.start(after: .milliseconds(min(spent, Self.restNanosecondsMax) / 1_000_000))
        spent = 0
    }
}
