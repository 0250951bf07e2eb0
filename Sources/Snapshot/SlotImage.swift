import TorcConsole
import TorcModel
import TorcRDB

/// Turns the keys of one slot at a cut into DUMP payloads. A key that needs no page is converted at once. The others wait in a temporary
/// file for the slot's end, and only their places stay in memory.
final class SlotImage {
    private let file: RecordFile
    private var keys: [RecordFile.Place] = []
    private var pages: [SIMD2<Int>: RecordFile.Place] = [:]
    private lazy var reader: ValueReader = ValueReader { [unowned self] name, _ throws(CLIError) in
        try pages[KeyName(0, name).fingerprint].map(file.read)?.entry
    }

    init(in folder: String?) throws(CLIError) { file = try RecordFile(in: folder) }

    func clear() {
        (keys, pages) = ([], [:])
        file.clear()
    }

    /// Leaves out the keys that have expired by `time`.
    func add(
        _ piece: SlotPiece, at time: Timestamp, where isWanted: (Database) -> Bool,
        _ body: (DumpedKey, Database) throws(CLIError) -> Void
    ) throws(CLIError) {
        if piece.kind.isFirst { clear() }
        for item in piece.entries.entries {
            if Space(of: item.key, in: piece.slot) == .pages {
                pages[KeyName(0, item.key).fingerprint] = file.add(item.key, item.entry, in: piece.slot)
            }
            guard let database = Database(of: item.key, in: piece.slot), isWanted(database), !item.entry.isExpired(at: time)
            else { continue }
            if item.entry.content.head?.id == nil {
                try convert(StoredRecord(slot: piece.slot, name: item.key, entry: item.entry), body)
            } else {
                keys.append(file.add(item.key, item.entry, in: piece.slot))
            }
        }
        guard piece.isLast else { return }
        for place in keys { try convert(file.read(place), body) }
        clear()
    }

    private func convert(_ record: StoredRecord, _ body: (DumpedKey, Database) throws(CLIError) -> Void) throws(CLIError) {
        guard let database = Database(of: record.name, in: record.slot) else { return }
        let key: [UInt8] = database.key(of: record.name)
        guard let value = try reader.value(of: record) else { throw .corrupt(KeyName(Int(database.number), key)) }
        try body(DumpedKey(name: key, payload: DumpPayload.encode(value), expiry: record.entry.expiry?.milliseconds), database)
    }
}
