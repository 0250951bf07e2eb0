import TorcBase
import TorcCluster
import TorcCrypto
import TorcModel
import TorcUV
import TorcWire

/// Who is told what happens on a link.
protocol PeerLinkOwner: AnyObject {
    var now: Instant { get }
    /// The other side introduces itself; answer with `PeerLink.answer`.
    func link(_ link: PeerLink, received hello: Hello)
    func link(_ link: PeerLink, receivedHelloOf other: OtherProtocol)
    func link(_ link: PeerLink, received welcome: Welcome)
    func link(_ link: PeerLink, received message: PeerMessage)
    /// More has arrived of a frame of this size, but not all of it.
    func link(_ link: PeerLink, receivedPartOfFrame bytes: Int)
    /// Last word. `fault`: what the other side did wrong.
    func link(_ link: PeerLink, closed reason: CloseReason, fault: String?)
}

/// One connection to another node: a handshake, then frames of messages both ways.
///
///     handshaking ── Welcome.accepted ──▶ open ──▶ closed
///         └──────── refusal, time-out, nonsense ─────▲
///
/// A frame is a length of 32 bits and messages one after another (`FrameWriter`).
///
/// Invariant: the owner gets the messages in the order in which they were sent. So nothing is read while a `LargeFrame` is decoded.
final class PeerLink {
    enum Phase { case handshaking, open, closed }

    /// Output of this size in one turn is a burst.
    private static let burstBytesMin: Int = 16 << 20

    private(set) var phase = Phase.handshaking
    let stream: Stream
    /// What the peer has proved: in the TLS handshake, or later during a change of secret (`SecretRotation`).
    var secret: RingSecret
    /// The secrets that this side last sent proofs of, and the peer's latest proofs.
    var provedKeyring: Keyring?
    var peerProofs: [[UInt8]] = []
    /// Whether the peer has sent anything since the handshake.
    private(set) var hasReceivedMessage: Bool = false
    /// Which side made the connection.
    let isDialled: Bool
    /// Whom it was made to reach; nil: whoever answers.
    let intended: NodeID?
    /// Who is at the other end, once the handshake is done.
    private(set) var peer: RingRecord?
    /// The incarnation that this side introduced itself with; nil: it did not.
    private(set) var ownIncarnation: UInt64?
    let begunAt: Instant
    private(set) var lastHeard: Instant
    private(set) var lastSent: Instant
    var delay: LinkDelay = LinkDelay()

    private unowned let owner: any PeerLinkOwner
    private var input: [UInt8] = []
    private var output: FrameWriter = FrameWriter()
    /// The bursts of earlier turns, as far as they may still wait.
    private var earlierBurstBytes: Int = 0
    /// The size of the frame that another thread is decoding.
    private var decodingBytes: Int?
    private var fault: String?

    /// Takes over a stream: one that is connecting, or an accepted one that has already said `firstBytes`.
    init(
        stream: Stream, secret: RingSecret, isDialled: Bool, intended: NodeID?, firstBytes: [UInt8], owner: any PeerLinkOwner
    ) {
        self.stream = stream
        self.secret = secret
        self.isDialled = isDialled
        self.intended = intended
        self.owner = owner
        begunAt = owner.now
        lastHeard = owner.now
        lastSent = owner.now
        input = firstBytes
        stream.sharedBytesPerTurn = FrameWriter.sealBytesMin
        stream.onRead = { [self] bytes in take(bytes) }
        stream.onClose = { [self] reason in closed(reason) }
    }

    // MARK: Handshake

    func introduce(_ hello: Hello) {
        ownIncarnation = hello.record.incarnation
        var writer = ByteWriter()
        writer.write(Hello.magic)
        writer.writeFramed(hello)
        stream.write(writer.bytes)
    }

    /// Looks at what had arrived before the link took over.
    func begin() { consume() }

    /// Answers the other side's introduction; a refusal ends the link.
    func answer(_ welcome: Welcome, to record: RingRecord?) {
        var writer = ByteWriter()
        writer.writeFramed(welcome)
        stream.write(writer.bytes)
        if case .accepted = welcome, let record {
            open(with: record)
        } else {
            phase = .closed
            stream.shutdownAfterWrites()
        }
    }

    func open(with record: RingRecord) {
        guard phase == .handshaking else { return }
        peer = record
        phase = .open
    }

    // MARK: Sending

    /// Bytes that wait for the system to take them.
    var unsentBytes: Int { output.count + stream.writeQueueBytes }

    var sealedBytes: Int { output.sealedBytes }

    /// How many of them came in bursts. Such a backlog is due to a large command, and is no sign of a slow peer.
    var burstBytes: Int { earlierBurstBytes + (sealedBytes >= Self.burstBytesMin ? sealedBytes : 0) }

    var isOverfull: Bool { unsentBytes > Limits.peerOutputBytesMax + min(burstBytes, Limits.peerBurstBytesMax) }

    func send(_ message: PeerMessage) {
        guard phase == .open else { return }
        if output.count == 0, let time = delay.stamp(at: owner.now) { output.append(.sentAt(time)) }
        output.append(message)
    }

    /// Hands all that was sent in this turn to the system.
    func flush() {
        guard output.count > 0 else { return }
        lastSent = owner.now
        let burstBytes: Int = burstBytes
        output.flush(to: stream)
        if burstBytes > 0 { earlierBurstBytes = min(burstBytes, stream.writeQueueBytes) }
    }

    /// Ends the link without a further word to its owner.
    func abandon() {
        phase = .closed
        stream.close()
    }

    /// Ends the link because of what the other side did; the owner hears of it.
    func close(fault: String) {
        guard phase != .closed else { return }
        self.fault = self.fault ?? fault
        stream.close()
    }

    // MARK: Receiving

    private func take(_ bytes: UnsafeRawBufferPointer) {
        guard phase != .closed, fault == nil else { return }
        lastHeard = owner.now
        input.append(contentsOf: bytes)
        consume()
    }

    private func consume() {
        var offset = 0
        do throws(LinkFault) {
            while let range = try nextPiece(from: offset) {
                offset = range.upperBound
                guard range.count < LargeFrame.bytesMin || phase != .open else { return decodeOffLoop(range) }
                do throws(DecodeError) { try receive(range) } catch { throw LinkFault("\(error)") }
                guard phase != .closed, fault == nil else { return input.removeAll() }
            }
        } catch {
            input.removeAll()
            return close(fault: error.text)
        }
        if offset == input.count {
            return input.removeAll(keepingCapacity: input.count <= FrameWriter.frameBytesWanted)
        }
        if offset >= LargeFrame.bytesMin { input = Array(input[offset...]) } else if offset > 0 { input.removeFirst(offset) }
        if phase == .open, input.count >= 4 { onPartOfFrame() }
    }

    private func decodeOffLoop(_ range: Range<Int>) {
        let rest: [UInt8] = Array(input[range.upperBound...])
        let frame: LargeFrame = LargeFrame(exchange(&input, with: rest), in: range)
        decodingBytes = range.count
        stream.pauseReading()
        Work(stream.loop).run({ frame.decode() }) { [self] in onDecoded($0) }
    }

    private func onDecoded(_ frame: LargeFrame.Contents) {
        decodingBytes = nil
        guard phase == .open, fault == nil else { return }
        (lastHeard, hasReceivedMessage) = (owner.now, true)
        for message in frame.messages where phase == .open && fault == nil { owner.link(self, received: message) }
        if let error = frame.error { close(fault: "\(error)") }
        guard phase == .open, fault == nil else { return }
        consume()
        if decodingBytes == nil { stream.resumeReading() }
    }

    /// While a frame is decoded, the link's silence is not the peer's.
    func onTick() {
        guard let decodingBytes else { return }
        lastHeard = owner.now
        owner.link(self, receivedPartOfFrame: decodingBytes)
    }

    /// `input` holds the start of a frame, whose length has been checked.
    private func onPartOfFrame() {
        let length: Int = length(at: 0)
        // The last read may bring the start of the next frame too. As with clients, a length that is only announced gets no memory.
        if input.capacity < length, input.count >= length / 64 { input.reserveCapacity(length + 128 << 10) }
        owner.link(self, receivedPartOfFrame: length)
    }

    private func length(at start: Int) -> Int { (0..<4).reduce(0) { $0 | Int(input[start + $1]) << (8 * $1) } }

    private struct LinkFault: Error {
        let text: String
        init(_ text: String) { self.text = text }
    }

    /// The bytes of the next introduction or frame, when it is there whole.
    private func nextPiece(from offset: Int) throws(LinkFault) -> Range<Int>? {
        let isHello = phase == .handshaking && !isDialled
        let start = offset + (isHello ? 1 : 0)
        guard input.count >= start + 4 else { return nil }
        if isHello, input[offset] != Hello.magic { throw LinkFault("not a node") }
        let length: Int = length(at: start)
        let most = phase == .handshaking ? Hello.bytesMax : Limits.frameBytesMax
        guard length <= most else { throw LinkFault("a frame of \(length) bytes, over \(most)") }
        guard input.count >= start + 4 + length else { return nil }
        return (start + 4)..<(start + 4 + length)
    }

    private func receive(_ range: Range<Int>) throws(DecodeError) {
        var reader = ByteReader(input, in: range)
        switch phase {
        case .closed: return
        case .open:
            hasReceivedMessage = true
            while !reader.isAtEnd, phase == .open, fault == nil {
                let message: PeerMessage = try reader.read()
                owner.link(self, received: message)
            }
        case .handshaking where isDialled:
            owner.link(self, received: try reader.read() as Welcome)
        case .handshaking:
            if let other = OtherProtocol(ofHello: reader) { return owner.link(self, receivedHelloOf: other) }
            owner.link(self, received: try reader.read() as Hello)
        }
    }

    private func closed(_ reason: CloseReason) {
        guard phase != .closed else { return }
        phase = .closed
        owner.link(self, closed: reason, fault: fault)
    }
}
