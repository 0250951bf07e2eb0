import TorcConnections
import TorcCrypto
import TorcProtocol
import TorcUV

/// Finds out what each new connection speaks and hands it on.
///
/// A connection that has said nothing may stay silent, while there is room for it: beyond `silentMax` of them the one that
/// has been silent for the longest time hears that and makes room for the next, so that silence keeps nobody out, and least
/// of all another node. One that has said a part of something must go on in time (`Arrival`); blank lines say nothing.
/// Connections in a handshake, and those that were refused and have not gone yet, count as silent.
final class Acceptor {
    let log: Logger
    let trust: Trust
    /// One each, so that no link waits behind clients.
    let clientGate: HandshakeGate, peerGate: HandshakeGate
    let onPeer: (Stream, [UInt8], RingSecret) -> Void
    let onKnown: (Stream, [UInt8], ProtocolKind) -> Void
    /// Nil if the port serves no nodes.
    var onEnrolment: ((EnrolmentChannel) -> Void)?
    private let listeners: [Listener]
    /// How many clients may still come.
    private let clientsToCome: () -> Int
    private let silentMin: Int
    /// By the number of their coming.
    private var undecided: [UInt64: Stream] = [:]
    private var nextNumber: UInt64 = 0
    /// None before it is undecided.
    private var oldest: UInt64 = 0

    /// - Parameters:
    ///   - silentMin: so many may be silent whoever else is there.
    ///   - clientsToCome: for how many clients more there is room: so many connections may be silent, for a program may open
    ///     all that it will need before it uses the first.
    ///   - onPeer: takes a node's stream over, with what has been read of it and the secret that it has proved.
    ///   - onKnown: takes a client's stream over, with what has been read of it.
    init(
        _ loop: Loop, _ listeners: [Listener], log: Logger, trust: Trust, silentMin: Int,
        clientsToCome: @escaping () -> Int, onPeer: @escaping (Stream, [UInt8], RingSecret) -> Void,
        onKnown: @escaping (Stream, [UInt8], ProtocolKind) -> Void
    ) {
        self.clientsToCome = clientsToCome
        self.silentMin = silentMin
        self.log = log
        self.trust = trust
        (clientGate, peerGate) = (HandshakeGate(loop), HandshakeGate(loop))
        self.onPeer = onPeer
        self.listeners = listeners
        self.onKnown = onKnown
        for listener in listeners {
            listener.onConnection = { [unowned self] in Arrival($0, number: remember($0), self).begin() }
            listener.onFailure = { error in log.warning("\(error)") }
        }
    }

    func close() { listeners.forEach { $0.close() } }

    /// Lets a refused connection read its answer, unless its descriptor is needed before.
    func dismiss(_ stream: Stream) {
        let number = remember(stream)
        stream.onClose = { [unowned self] _ in forget(number) }
        stream.shutdownAfterWrites()
    }

    /// The connection has proved nothing, so it counts as silent until it closes.
    func enrol(_ stream: Stream) {
        let number: UInt64 = remember(stream)
        onEnrolment?(EnrolmentChannel(stream) { [unowned self] in forget(number) })
    }

    func forget(_ number: UInt64) { undecided[number] = nil }

    private func remember(_ stream: Stream) -> UInt64 {
        if undecided.count >= silentMax { closeOldest() }
        defer { nextNumber += 1 }
        undecided[nextNumber] = stream
        return nextNumber
    }

    private var silentMax: Int { max(silentMin, clientsToCome()) }

    private func closeOldest() {
        while oldest < nextNumber {
            defer { oldest += 1 }
            guard let stream = undecided.removeValue(forKey: oldest) else { continue }
            stream.write(Refusal.tooManyClients)
            return stream.close()
        }
    }
}
