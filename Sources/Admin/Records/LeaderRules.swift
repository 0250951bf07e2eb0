import TorcBase
import TorcModel

/// Which of a slot's members should lead it. The rules move no data.
package struct LeaderRules: Hashable, Sendable {
    /// The name of the ring setting.
    package static let zoneSetting: String = "leader-zone"
    /// The name of the figure in the status of a drained node.
    package static let drainedFigure: String = "drained"

    /// The zone that leads wherever a slot has a member there; empty if there is none.
    package var zone: String = ""
    /// The nodes that lead only where no other can, sorted.
    package var drained: [NodeID] = []

    package init() {}

    /// Zones are compared as bytes, as in placement.
    package func prefers(_ record: RingRecord) -> Bool { !zone.isEmpty && record.zone.utf8.elementsEqual(zone.utf8) }

    /// As one word of `RING`, which has `%20` for a space.
    package static func assignment(ofZone zone: String) -> String {
        "\(zoneSetting)=\(zone.split(separator: " ", omittingEmptySubsequences: false).joined(separator: "%20"))"
    }

    /// Reads the value of such an assignment.
    static func zone(in value: String) -> String {
        let pieces: [Substring] = value.split(separator: "%", omittingEmptySubsequences: false)
        return pieces.dropFirst().reduce(String(pieces[0])) { $0 + ($1.hasPrefix("20") ? " \($1.dropFirst(2))" : "%\($1)") }
    }
}

/// On disk and on the wire: do not change.
extension LeaderRules: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(zone)
        writer.write(drained)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        zone = try reader.readString(max: RingRecord.zoneLengthMax)
        drained = try reader.readArray(elementBytesMin: 1)
    }
}
