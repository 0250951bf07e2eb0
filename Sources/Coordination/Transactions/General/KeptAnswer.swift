import TorcBase
import TorcModel

/// What the last vote of a transaction keeps under its client's request id, for a client that sends the request again.
///
/// It is on disk, in the table of request ids: do not change its form.
struct KeptAnswer {
    private static let bytesMax: Int = 1 << 20

    /// The reservation under which that vote was made. It tells one attempt from another. Nil if the record is gone.
    let ticket: Version?
    /// Nil if it was too long to keep.
    let answer: WriteAnswer?

    init(_ bytes: [UInt8]?) {
        var reader: ByteReader = ByteReader(bytes ?? [])
        (ticket, answer) = (try? reader.read(), try? reader.read())
    }

    static func bytes(of answer: WriteAnswer, ticket: Version) -> [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.write(ticket)
        writer.write(answer)
        return writer.bytes.count <= bytesMax ? writer.bytes : Array(writer.bytes.prefix(8))
    }
}
