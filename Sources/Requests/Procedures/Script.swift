import TorcBase
import TorcModel

/// A text in Lua. It goes with each procedure that runs it, so a primary never has to ask for one.
package final class Script: Sendable {
    package static let shaBytes: Int = Space.scriptNameBytes

    /// SHA-1 of the text, as digits in lower case.
    package let sha: [UInt8]
    package let text: [UInt8]
    /// Its first line says `no-writes`.
    package let isReadOnly: Bool
    /// Its text names PUBLISH or SPUBLISH. Only the node that has compiled it knows that.
    package let mayPublish: Bool

    package init(sha: [UInt8], text: [UInt8], isReadOnly: Bool, mayPublish: Bool = false) {
        self.mayPublish = mayPublish
        self.sha = sha
        self.text = text
        self.isReadOnly = isReadOnly
    }
}

extension Script: Equatable, WireFormat {
    package static func == (left: Script, right: Script) -> Bool { left.sha == right.sha }

    package func write(to writer: inout ByteWriter) {
        writer.write(sha)
        writer.write(text)
        writer.write(isReadOnly)
    }

    package convenience init(from reader: inout ByteReader) throws(DecodeError) {
        let sha = try reader.readBytes(max: Self.shaBytes)
        guard sha.count == Self.shaBytes else { throw .invalid("script") }
        self.init(sha: sha, text: try reader.readBytes(max: Limits.procedureBytesMax), isReadOnly: try reader.readBool())
    }
}
