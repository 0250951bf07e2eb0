/// Shares the loop between TLS handshakes and everything else.
///
/// A handshake costs as much as hundreds of requests, and anybody may start one. So handshakes wait here and run in short
/// slices, each followed by a rest of the same length: however many there are, they take about half of the time at most.
/// Those that have begun get three steps of four, so that work already done is not lost to a timeout. Of the others
/// the oldest and the newest take turns, so that a newcomer does not wait behind a whole flood.
package final class HandshakeGate {
    private static let sliceNanoseconds: UInt64 = 2_000_000
    /// A slice that took longer was interrupted by the system.
    private static let restNanosecondsMax: UInt64 = 10_000_000

    private let loop: Loop
    private var begun: ArraySlice<Stream> = []
    private var fresh: ArraySlice<Stream> = []
    private var steps: UInt = 0
    private var takesNewest = false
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

    private func next() -> Stream? {
        steps &+= 1
        if steps % 4 != 0, let stream = begun.popFirst() { return stream }
        // Owners give up the oldest first, so this keeps the queue as short as their limits.
        while fresh.first?.isOpen == false { fresh.removeFirst() }
        takesNewest.toggle()
        return (takesNewest ? fresh.popLast() : fresh.popFirst()) ?? begun.popFirst()
    }

    private func runSlice() {
        while spent < Self.sliceNanoseconds {
            guard let stream = next() else {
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
