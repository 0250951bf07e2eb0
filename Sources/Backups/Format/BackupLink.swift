import TorcBase
import TorcModel

/// Which backup another one goes on from: without it, it is of no use.
package struct BackupLink: Equatable, WireFormat {
    /// Of that file's blocks (`BackupReader.digest`): whatever it is called, it is that one.
    package let digest: ContentDigest
    /// When it was begun, for people.
    package let time: Timestamp

    init(digest: ContentDigest, time: Timestamp) {
        self.digest = digest
        self.time = time
    }

    /// How people find it.
    package var text: String { "the backup of \(time.rfc3339)" }

    package func write(to writer: inout ByteWriter) {
        writer.write(digest)
        writer.write(time.milliseconds)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        digest = try reader.read()
        time = Timestamp(milliseconds: try reader.readUInt64())
    }
}
