import TorcBase
import TorcModel

/// The history of a data format before 18 (docs/design/storage.md#migration). It is a replicated record, so a start cannot rewrite it.
/// Its leader does that through the log (`HistoryKeeper`).
extension RingHistory {
    private static let earlierFormat: UInt8 = 1

    package static func needsMigration(_ bytes: [UInt8]) -> Bool { bytes.first == earlierFormat }

    init(migrating bytes: [UInt8]) throws(DecodeError) {
        var reader: ByteReader = ByteReader(bytes)
        _ = try reader.readUInt8()
        let records: [RingRecord] = try reader.readArray(elementBytesMin: RingRecord.wireBytesMin)
        let settings: RingSettings? =
            try reader.readBool() ? try RingSettings(migrating: reader.readBytes(max: bytes.count)) : nil
        var (items, rules): ([Item], LeaderRules) = ([], settings?.leaderRules ?? LeaderRules())
        for _ in 0..<(try reader.readCount(elementBytesMin: Item.wireBytesMin)) {
            let (number, time): (UInt64, Timestamp) = try (reader.readUInt64(), reader.read())
            let change: Change = try Change(migrating: &reader, rules: rules)
            if case .leaderRules(let new) = change { rules = new }
            items.append(Item(number: number, time: time, change: change, words: try reader.readString(max: Item.wordsBytesMax)))
        }
        try self.init(records: records, settings: settings, items: items)
    }
}

extension RingHistory.Change {
    /// - Parameter rules: those in force. A change of the feature level keeps its number and text, and only repeats them.
    fileprivate init(migrating reader: inout ByteReader, rules: LeaderRules) throws(DecodeError) {
        var rest: ByteReader = reader
        switch try rest.readUInt8() {
        case 4: self = .parameter(Parameter(.init(.keyEvents), UInt64(try rest.readUInt16())))
        case 5: self = .parameter(Parameter(.init(.readLeases), try rest.readUInt8() != 0 ? 1 : 0))
        case 7:
            _ = try rest.readUInt8()
            self = .leaderRules(rules)
        default:
            rest = reader
            self = try rest.read()
        }
        reader = rest
    }
}
