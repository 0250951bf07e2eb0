import TorcBase
import TorcCrypto
import TorcProtocol
import TorcUV
import TorcWire

/// One new connection, until it is known what it speaks and it has proved what it must. Its stream keeps it alive.
///
///     plain ─┬─ 0x16 ───────▶ handshake with the certificate ──▶ first bytes inside ──▶ a client
///            ├─ 0xF5 0x16 ──▶ handshake with the secret ──────────────────────────────▶ a peer
///            ├─ 0xF5 0xFF ──▶ handshake with a public key ────────────────────────────▶ an enrolment
///            ├─ 0xF5 ───────▶ a peer, if the keyring accepts those without a secret
///            └─ other ──────▶ a client
///
/// Invariant: nothing but an `EnrolmentRequest` of a would-be peer is parsed before it has proved an accepted secret.
final class Arrival {
    private static let decisionTime = Duration.seconds(10)
    /// Includes the wait at the gate, which thousands may reach at once.
    private static let handshakeTime = Duration.seconds(30)

    private unowned let acceptor: Acceptor
    private let stream: Stream
    private let number: UInt64
    private let deadline: Timer
    private var first: [UInt8] = []
    /// While a handshake runs: how its failure counts, and with whom it is. A closed stream has no address.
    private var handshake: (rejection: Trust.Rejection, origin: String)?

    init(_ stream: Stream, number: UInt64, _ acceptor: Acceptor) {
        self.acceptor = acceptor
        self.stream = stream
        self.number = number
        deadline = Timer(stream.loop) { stream.close() }
    }

    func begin() {
        // A client may send its requests and leave before our part of the TLS handshake is written.
        stream.readsAfterBreak = true
        stream.onRead = { [self] in read($0) }
        stream.onClose = { [self] reason in
            end()
            guard let handshake else { return }
            // Port scanners and browsers that connect in advance just go away.
            guard case .failed(let error) = reason, error.isOfTLS else { return acceptor.trust.count(handshake.rejection) }
            note(handshake.rejection, handshake.origin, error.text)
        }
    }

    /// Thousands that came together must not all be closed in one turn.
    private var grace: Duration { .milliseconds(number % 4_000) }

    private var origin: String { stream.remoteAddress?.description ?? "an unknown address" }

    private func read(_ bytes: UnsafeRawBufferPointer) {
        let isFirst = first.isEmpty
        first.append(contentsOf: bytes)
        first.removeFirst(ProtocolSniffer.blankLines(first))
        if isFirst, !first.isEmpty { deadline.start(after: Self.decisionTime + grace) }
        guard case .known(let kind) = ProtocolSniffer.sniff(first) else { return }
        switch kind {
        case .json, .resp, .http:
            end()
            acceptor.onKnown(stream, first, kind)
        case .tls where stream.isEncrypted: refuse(.handshake, "it starts TLS inside TLS")
        case .peer where stream.isEncrypted: refuse(.peer, "it comes through the TLS of clients")
        case .tls: meetClient()
        case .peer: meetPeer()
        }
    }

    private func meetClient() {
        guard let context = acceptor.trust.certificates?.context else {
            return refuse(.handshake, "it speaks TLS, which needs -tls-cert and -tls-key", answer: ClientHello.refusal)
        }
        shakeHands(first[...], context, .handshake, acceptor.clientGate) { [self] _ in deadline.stop() }
    }

    private func meetPeer() {
        stream.readsAfterBreak = false
        guard first.count >= LinkKeys.opening.count else { return }
        if first.starts(with: EnrolmentChannel.opening), acceptor.onEnrolment != nil { return meetNewcomer() }
        let keys = acceptor.trust.keys
        guard first.starts(with: LinkKeys.opening) else {
            if keys.keyring.accepts(.plain) { return admitPeer(.plain) }
            // Not final: the other side cannot tell who says so.
            var writer = ByteWriter()
            writer.writeFramed(Welcome.refused(reason: LinkKeys.secretNeeded, isFinal: false))
            return refuse(.peer, "it has no secret", answer: writer.bytes)
        }
        guard let context = keys.server else {
            return refuse(.peer, "it has a secret, and this node has none", answer: ClientHello.refusal)
        }
        shakeHands(first.dropFirst(), context, .peer, acceptor.peerGate) { [self] session in
            if let secret = keys.secret(of: session) { admitPeer(secret) } else { stream.close() }
        }
    }

    private func meetNewcomer() {
        guard let context = try? TLSContext.server(sharedKeys: [EnrolmentChannel.key]) else { return stream.close() }
        shakeHands(first.dropFirst(EnrolmentChannel.prefix.count), context, .peer, acceptor.clientGate) { [self] _ in
            end()
            acceptor.enrol(stream)
        }
    }

    private func admitPeer(_ secret: RingSecret) {
        end()
        acceptor.onPeer(stream, first, secret)
    }

    private func shakeHands(
        _ hello: ArraySlice<UInt8>, _ context: TLSContext, _ rejection: Trust.Rejection, _ gate: HandshakeGate,
        then proceed: @escaping (TLSSession) -> Void
    ) {
        switch ClientHello(hello) {
        case .incomplete: break
        case .invalid: refuse(rejection, "its TLS hello is malformed or too large", answer: ClientHello.refusal)
        case .complete:
            let session = TLSSession(context)
            (first, handshake) = ([], (rejection, origin))
            deadline.start(after: (rejection == .peer ? Self.decisionTime : Self.handshakeTime) + grace)
            stream.onConnect = { [self] in
                handshake = nil
                proceed(session)
            }
            stream.startTLS(session, received: Array(hello), gate: gate)
        }
    }

    private func refuse(_ rejection: Trust.Rejection, _ reason: String, answer: [UInt8] = []) {
        note(rejection, origin, reason)
        end()
        stream.write(answer)
        acceptor.dismiss(stream)
    }

    private func note(_ rejection: Trust.Rejection, _ origin: String, _ reason: String) {
        let what = rejection == .peer ? "refused a node at" : "no TLS connection with"
        acceptor.trust.note(rejection, "\(what) \(origin): \(reason)", at: stream.loop.turnTime, in: acceptor.log)
    }

    private func end() {
        acceptor.forget(number)
        deadline.close()
        (stream.onRead, stream.onConnect, stream.onClose) = (nil, nil, nil)
    }
}
