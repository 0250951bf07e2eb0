import TorcBase
import TorcModel

/// What each node tells each other node four times a second, so that they can find a degraded one (docs/design/handover.md).
package struct HealthProbe: Equatable, Sendable {
    /// A process that the sender finds clearly slower than the others.
    package struct Complaint: Hashable, Sendable {
        package let node: NodeID
        package let life: UInt64

        package init(node: NodeID, life: UInt64) { (self.node, self.life) = (node, life) }
    }

    /// Answers the first probe that the sender has read since its own last one.
    package struct Echo: Equatable, Sendable {
        /// The `sentAt` of that probe.
        package let sentAt: Instant
        /// How long ago it was read, plus the time that both probes are expected to wait behind other data on the link.
        package let excused: Duration

        package init(sentAt: Instant, excused: Duration) { (self.sentAt, self.excused) = (sentAt, excused) }
    }

    /// More than one Ethernet frame holds.
    package static let paddingBytes: Int = 1_600

    /// Names this start of the sender.
    package var life: UInt64
    /// By the sender's monotonic clock.
    package var sentAt: Instant
    /// How long the probe is expected to wait behind other data on the link.
    package var queued: Duration = .zero
    /// The processor time that the sender's loop has used since its last probe.
    package var work: Duration = .zero
    package var echo: Echo?
    package var isDiskStuck: Bool = false
    package var complaints: [Complaint] = []
    /// A padded probe finds a network that drops only large packets.
    package var isPadded: Bool = false

    package init(life: UInt64, sentAt: Instant) { (self.life, self.sentAt) = (life, sentAt) }
}

/// On the wire: do not change. Spans are microseconds in 32 bits.
extension HealthProbe: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(life)
        writer.write(sentAt.microseconds)
        for span in [queued, work] { writer.write(UInt32(clamping: span.wholeMicroseconds)) }
        writer.write(echo != nil)
        if let echo {
            writer.write(echo.sentAt.microseconds)
            writer.write(UInt32(clamping: echo.excused.wholeMicroseconds))
        }
        writer.write(isDiskStuck)
        writer.write(UInt32(complaints.count))
        for complaint in complaints {
            writer.write(complaint.node)
            writer.write(complaint.life)
        }
        writer.write([UInt8](repeating: 0, count: isPadded ? Self.paddingBytes : 0))
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(life: try reader.readUInt64(), sentAt: Instant(microseconds: try reader.readUInt64()))
        (queued, work) = try (.microseconds(reader.readUInt32()), .microseconds(reader.readUInt32()))
        if try reader.readBool() {
            echo = try Echo(sentAt: Instant(microseconds: reader.readUInt64()), excused: .microseconds(reader.readUInt32()))
        }
        isDiskStuck = try reader.readBool()
        for _ in 0..<(try reader.readCount(elementBytesMin: 9)) {
            complaints.append(Complaint(node: try reader.read(), life: try reader.readUInt64()))
        }
        isPadded = try !reader.readRange(max: Self.paddingBytes).isEmpty
    }
}
