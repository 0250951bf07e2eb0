import CTorcUV
import Glibc

/// A TCP connection. The loop keeps it alive until it is closed; its closures are called from the loop only,
/// never from inside a call to it, and let go of when it is closed.
///
///     connecting ──▶ open ── shutdownAfterWrites() ──▶ finishing ──▶ closed
///         └────────────┴── close(), end of file, error ─────────────────▲
///
/// - Bytes are delivered and sent in order; `onClose` comes exactly once and last.
/// - What is written while connecting is sent when the connection stands.
/// - While paused it does not notice the end of the connection.
package final class Stream: Handle {
    enum Phase { case connecting, open, finishing }

    /// The connection stands. Not called for an accepted one, which already does, unless it starts TLS.
    package var onConnect: (() -> Void)?
    /// Bytes that came in, up to 64 KiB, or 80 with TLS. They are gone when it returns.
    package var onRead: ((UnsafeRawBufferPointer) -> Void)?
    /// The peer sends no more but may still read. Without this closure the stream is then closed; with it,
    /// that is up to the owner: answer what is left, then `shutdownAfterWrites()`.
    package var onEnd: (() -> Void)?
    /// The stream has become `isBroken`.
    package var onBreak: (() -> Void)?
    /// All bytes written have gone to the system, after some had to wait.
    package var onDrained: (() -> Void)?
    /// The last callback.
    package var onClose: ((CloseReason) -> Void)?

    /// If true, a reset or a failed write does not close an open stream. It becomes `isBroken`, delivers the bytes that have
    /// arrived, and then reports the end of its input.
    package var readsAfterBreak: Bool = false
    /// True once nothing can reach the peer. Writes are discarded.
    package private(set) var isBroken: Bool = false

    let tcp: UnsafeMutablePointer<uv_tcp_t>
    var phase: Phase
    var tls: TLSLayer?
    var isPaused = false
    /// The peer has sent its end.
    var isAtEnd = false
    /// This side has sent its end, after all its bytes.
    var hasSentEnd = false
    /// Requests that libuv has taken and not finished.
    var writesUnderWay = 0
    /// Counts those that had to wait and are done: a sign that the peer takes something.
    package internal(set) var writesEnded = 0
    /// How often it is read in one turn where it brings the loop's whole buffer each time, so that others are served between;
    /// by default as often as libuv does.
    package var readsPerTurn = Int.max
    /// The latest turn that read as much as there is room for, and how often it has.
    var turnOfReads: UInt64 = 0
    var readsOfTurn = 0
    /// What is written part by part, one of them at a time in libuv.
    var pieces = SharedPieces()
    var turnOfPart: UInt64 = 0
    /// Parts follow each other in one turn until they have this many bytes. By default there is one in a turn.
    package var sharedBytesPerTurn: Int = 0
    var sharedBytesOfTurn: Int = 0
    /// Bounds connecting, later finishing.
    var deadline: Timer?
    private var reason = CloseReason.local
    /// The kernel stops naming the peer after a reset.
    private var acceptedFrom: SocketAddress?
    private var breakNotice: Timer?

    /// Takes over a connected socket, except when it throws. Starts reading.
    init(_ loop: Loop, accepted descriptor: Int32, from peer: SocketAddress?) throws(IOError) {
        let tcp = UnsafeMutablePointer<uv_tcp_t>.allocate(capacity: 1)
        self.tcp = tcp
        phase = .open
        acceptedFrom = peer
        super.init(loop, tcp) { uv_tcp_init($0, tcp) }
        try created()
        setOptions()
        try IOError.check(uv_tcp_open(tcp, descriptor))
        hold()
        startReading()
    }

    /// Connects to `address`. Whatever goes wrong arrives in `onClose`: `connection refused`, or `connection
    /// timed out` after `timeout`. On a closed loop nothing happens.
    package init(_ loop: Loop, connectingTo address: SocketAddress, timeout: Duration) {
        let tcp = UnsafeMutablePointer<uv_tcp_t>.allocate(capacity: 1)
        self.tcp = tcp
        phase = .connecting
        super.init(loop, tcp) { uv_tcp_init($0, tcp) }
        guard isOpen else { return }
        setOptions()
        hold()
        connect(to: address, timeout: timeout)
    }

    /// The other end; nil while there is none.
    package var remoteAddress: SocketAddress? {
        isOpen ? acceptedFrom ?? SocketAddress.filled { uv_tcp_getpeername(tcp, $0, $1) } : nil
    }

    package var localAddress: SocketAddress? {
        isOpen ? SocketAddress.filled { uv_tcp_getsockname(tcp, $0, $1) } : nil
    }

    package var isConnected: Bool { isOpen && phase != .connecting && !isShakingHands }

    package enum PeerClose {
        /// With a FIN, after nothing had been sent either way for that long.
        case orderly(afterSilence: Duration)
        /// The kernel does not say when. Nothing has been sent either way for that long, up to now.
        case reset(withinSilence: Duration)
    }

    /// Nil unless the other end has closed the connection. Unread bytes do not hide that.
    package var peerClose: PeerClose? {
        var (descriptor, info, size): (Int32, tcp_info, socklen_t) = (-1, tcp_info(), socklen_t(MemoryLayout<tcp_info>.size))
        guard isOpen, uv_fileno(raw, &descriptor) == 0, getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &info, &size) == 0
        else { return nil }
        let silence: Duration = .milliseconds(min(info.tcpi_last_data_recv, info.tcpi_last_data_sent))
        switch Int(info.tcpi_state) {
        // The FIN was the last segment to arrive, unless that only acknowledged bytes from here.
        case TCP_CLOSE_WAIT:
            return .orderly(afterSilence: silence - .milliseconds(info.tcpi_last_ack_recv) - .microseconds(info.tcpi_rtt))
        case TCP_CLOSE: return .reset(withinSilence: silence)
        default: return nil
        }
    }

    /// libuv keeps both until there is a socket.
    private func setOptions() {
        uv_tcp_nodelay(tcp, 1)
        uv_tcp_keepalive(tcp, 1, UInt32(Self.keepAliveSeconds))
    }

    /// How long a new stream may be silent before the kernel probes its peer.
    package static let keepAliveSeconds: Int = 60

    /// 0 turns the probes off. Linux takes 32,767 seconds at most, so a longer time is cut to that.
    package func setKeepAlive(seconds: Int) {
        guard isOpen else { return }
        uv_tcp_keepalive(tcp, seconds > 0 ? 1 : 0, UInt32(clamping: min(seconds, 32_767)))
    }

    /// libuv's view of it as a stream.
    var stream: UnsafeMutablePointer<uv_stream_t> {
        UnsafeMutableRawPointer(tcp).assumingMemoryBound(to: uv_stream_t.self)
    }

    /// Closes it for a reason other than the owner's wish.
    func close(because reason: CloseReason) {
        guard isOpen else { return }
        self.reason = reason
        close()
    }

    func fail(_ code: Int32) { close(because: .failed(IOError(code))) }

    /// A read or write on the socket has failed.
    func noteBreak(_ code: Int32) {
        guard readsAfterBreak, phase == .open else { return fail(code) }
        guard !isBroken else { return }
        (isBroken, reason) = (true, .failed(IOError(code)))
        breakNotice = Timer(loop) { [weak self] in self?.onBreak?() }
        breakNotice?.start(after: .zero)
    }

    override func willClose() {
        deadline?.stop()
        breakNotice?.close()
    }

    override func didClose() {
        let last = onClose
        pieces = SharedPieces()
        tls?.reminder?.close()
        tls = nil
        onConnect = nil
        onRead = nil
        onEnd = nil
        onBreak = nil
        onDrained = nil
        onClose = nil
        deadline = nil
        last?(reason)
    }
}
