import TorcAdmin
import TorcBase
import TorcClient

/// A setting of the ring or of a database, as `torc RING` spells it.
package struct SavedSetting: Equatable {
    private static let textBytesMax: Int = 256

    package let name: String
    package let value: String

    package init(name: String, value: String) { (self.name, self.value) = (name, value) }

    package var text: String { "\(name)=\(value)" }

    /// This setting with the value that neither refuses nor loses keys. Nil if it is no memory limit and no durability.
    var suspended: SavedSetting? {
        switch Parameter.Key(name)?.name {
        case .maxmemory: SavedSetting(name: name, value: "0")
        case .durability: SavedSetting(name: name, value: Durability.quorum.name)
        default: nil
        }
    }

    var canLoseKeys: Bool { suspended.map { $0 != self } ?? false }

    /// The number of replicas, and every setting that differs from its default. Being a standby is not passed on.
    package static func list(_ settings: TorcSettings) -> [SavedSetting] {
        var list: [SavedSetting] = [SavedSetting(name: Parameter.replicas.text, value: "\(settings.replicas)")]
        for assignment in settings.assignments {
            guard let parameter = try? Parameter(assignment: assignment), parameter.value != parameter.key.defaultValue,
                parameter.key.name != .standby
            else { continue }
            list.append(SavedSetting(name: parameter.key.text, value: parameter.valueText))
        }
        return list
    }
}

extension SavedSetting: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(name)
        writer.write(value)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        name = try reader.readString(max: Self.textBytesMax)
        value = try reader.readString(max: Self.textBytesMax)
    }
}
