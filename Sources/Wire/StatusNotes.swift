import TorcBase

/// What a node tells of itself for STATUS beside its slots: numbers by their names, and what an operator should know.
package struct StatusNotes: Equatable, Sendable {
    /// A number by its name, in the words of `STATUS` (`connections`, `connections_max`).
    package struct Figure: Equatable, Sendable {
        package let name: String
        package let value: Int64

        package init(name: String, value: Int64) {
            self.name = name
            self.value = value
        }
    }

    package var figures: [Figure]
    /// One sentence each: what is wrong and what to do.
    package var warnings: [String]
    /// The program's version, then `+` and its commit if that is known: `0.2.0+1a2b3c4`.
    package var version: String?
    package var databases: [DatabaseFigures]

    package init(figures: [Figure] = [], warnings: [String] = [], version: String? = nil, databases: [DatabaseFigures] = []) {
        (self.figures, self.warnings, self.version, self.databases) = (figures, warnings, version, databases)
    }

    package static func + (one: StatusNotes, other: StatusNotes) -> StatusNotes {
        StatusNotes(
            figures: one.figures + other.figures, warnings: one.warnings + other.warnings, version: one.version ?? other.version,
            databases: one.databases + other.databases)
    }
}

extension StatusNotes: WireFormat {
    private static let nameBytesMax = 64
    private static let warningBytesMax = 1_024
    private static let versionBytesMax = 64

    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(figures.count))
        for figure in figures {
            writer.write(figure.name)
            writer.write(figure.value)
        }
        writer.write(UInt32(warnings.count))
        for warning in warnings { writer.write(warning) }
        writer.write(version ?? "")
        writer.write(databases)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init()
        for _ in 0..<(try reader.readCount(elementBytesMin: 10)) {
            let name = try reader.readString(max: Self.nameBytesMax)
            figures.append(Figure(name: name, value: try reader.read()))
        }
        for _ in 0..<(try reader.readCount(elementBytesMin: 2)) {
            warnings.append(try reader.readString(max: Self.warningBytesMax))
        }
        let text: String = try reader.readString(max: Self.versionBytesMax)
        version = text.isEmpty ? nil : text
        databases = try reader.readArray(elementBytesMin: 41)
    }
}
