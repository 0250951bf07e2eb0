import TorcBase

extension WireFormat {
    /// The value after it has been encoded and decoded.
    package func reread() throws -> Self {
        var writer = ByteWriter()
        writer.write(self)
        var reader = ByteReader(writer.bytes)
        return try reader.read()
    }
}
