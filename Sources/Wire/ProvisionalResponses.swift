import TorcBase
import TorcModel

/// Responses to writes that a member has forwarded, sent before their commit. They say that the leader has its log durably up to `through`,
/// and hold once that member has it too.
package struct ProvisionalResponses: Equatable, Sendable {
    package var through: ShardPosition
    package var run: ResponseRun = ResponseRun()
    /// Those that have no short form.
    package var others: [ForwardedResponse] = []

    package init(through: ShardPosition) { self.through = through }
}

extension ProvisionalResponses: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(through)
        writer.write(run)
        writer.write(others)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        through = try reader.read()
        run = try reader.read()
        others = try reader.readArray(elementBytesMin: 9)
    }
}
