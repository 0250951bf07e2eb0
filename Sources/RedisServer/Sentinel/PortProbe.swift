import TorcConnections
import TorcModel
import TorcUV

/// Finds out whether a port accepts connections from this node. It sends nothing, and stops at the first success.
final class PortProbe {
    private static let timeout: Duration = .seconds(2)
    private static let retryMilliseconds: UInt64 = 5_000

    let address: NodeAddress
    private(set) var hasConnected: Bool = false
    private let loop: Loop
    private var nextAttemptAt: UInt64 = 0
    private var attempts: Int = 0
    private var onFirstFailure: (() -> Void)?

    init(_ address: NodeAddress, on loop: Loop, onFirstFailure: @escaping () -> Void) {
        self.address = address
        self.loop = loop
        self.onFirstFailure = onFirstFailure
    }

    /// Makes an attempt if one is due. The IPs of a name take turns.
    func advance(_ names: AddressBook) {
        guard !hasConnected, loop.turnTime >= nextAttemptAt else { return }
        nextAttemptAt = loop.turnTime + Self.retryMilliseconds
        names.resolve(address) { [self] result in
            names.forget(address)
            guard case .success(let found) = result, !found.isEmpty else { return onEnd() }
            let stream: Stream = Stream(loop, connectingTo: found[attempts % found.count], timeout: Self.timeout)
            attempts += 1
            stream.onClose = { [self] _ in onEnd() }
            stream.onConnect = { [self, weak stream] in
                hasConnected = true
                stream?.close()
            }
        }
    }

    private func onEnd() {
        if !hasConnected { onFirstFailure.take()?() }
    }
}
