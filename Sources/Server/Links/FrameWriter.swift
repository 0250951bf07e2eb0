import TorcBase
import TorcUV
import TorcWire

/// The messages that one turn sends to a peer, in frames.
///
/// They leave in one write, unless they have megabytes: those leave over several turns. Large values and log entries are not copied.
struct FrameWriter {
    /// A frame is closed when it has grown to this size, so that the other side can begin with it.
    static let frameBytesWanted: Int = 1 << 20
    /// Output of this size is sealed.
    static let sealBytesMin: Int = 4 << 20

    private var output: Output = Output()
    /// The length of the frame that is being filled.
    private var frame: ByteWriter.LengthField?
    /// Whole frames that come before `output`, in buffers that no longer grow.
    private var sealed: [Output] = []
    private(set) var sealedBytes: Int = 0

    var count: Int { output.count + sealedBytes }

    mutating func append(_ message: PeerMessage) {
        if let frame, output.count - frame.end > Self.frameBytesWanted { endFrame() }
        ByteWriter.append(to: &output) { writer in
            if frame == nil { frame = writer.beginLength() }
            writer.write(message)
        }
        guard output.count >= Self.sealBytesMin else { return }
        endFrame()
        sealedBytes += output.count
        // After many small values more of them follow, and a buffer that grows would copy them again and again.
        let capacity: Int = min(output.bytes.count, Self.sealBytesMin) / 2 * 3
        sealed.append(exchange(&output, with: Output()))
        output.bytes.reserveCapacity(capacity)
    }

    private mutating func endFrame() {
        if let length = frame.take() { ByteWriter.append(to: &output) { $0.endLength(length) } }
    }

    /// Hands everything to `stream`.
    mutating func flush(to stream: Stream) {
        endFrame()
        if output.hasShared { sealed.append(exchange(&output, with: Output())) }
        if !sealed.isEmpty {
            stream.write(shared: sealed.flatMap(\.pieces))
            (sealed, sealedBytes) = ([], 0)
        }
        stream.write(output.bytes)
        output.removeAll(keptMax: 2 * Self.frameBytesWanted)
    }
}
