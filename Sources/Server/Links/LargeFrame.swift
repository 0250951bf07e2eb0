import Synchronization
import TorcBase
import TorcWire

/// A frame that is decoded on another thread, since copying and hashing its values would hold up the loop.
final class LargeFrame: Sendable {
    /// The messages up to the end of the frame, or up to the error.
    typealias Contents = (messages: [PeerMessage], error: DecodeError?)

    static let bytesMin: Int = 4 << 20

    private let bytes: Mutex<[UInt8]>
    private let range: Range<Int>

    init(_ bytes: [UInt8], in range: Range<Int>) {
        self.bytes = Mutex(bytes)
        self.range = range
    }

    /// Call it once. The calling thread also frees the frame's memory.
    func decode() -> Contents {
        var reader: ByteReader = ByteReader(bytes.withLock { exchange(&$0, with: []) }, in: range)
        var messages: [PeerMessage] = []
        while !reader.isAtEnd {
            do throws(DecodeError) { messages.append(try reader.read()) } catch { return (messages, error) }
        }
        return (messages, nil)
    }
}
