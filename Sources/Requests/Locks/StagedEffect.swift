import TorcBase
import TorcModel

/// The forms in which the changes of a long command or a large transaction wait in `Space.staged` for the decision. A name begins with one byte for its form.
///
/// Small changes share an entry, since each entry costs every member an insertion and a removal, in its table and in RocksDB.
package enum StagedEffect: UInt8 {
    // The numbers are on disk: do not change them. Effects are applied in their order.
    /// First, so that it hides none of the others.
    case flush = 0
    /// Followed by the name that goes. Only read, since removals are staged in bundles.
    case removal = 1
    /// Followed by the name that gets the entry's value. Large values take this form, so that nobody copies them.
    case value = 2
    /// Followed by the version that staged it. Its value is a list of changes.
    case bundle = 3
    /// Like `value`, for a change that names its slot. That comes before the name, in two bytes.
    case placedValue = 4

    /// The changes that stage `items` in the write of `version`.
    package static func staging(_ items: [LogEntry.KeyedChange], in slot: Slot, at version: Version) -> [LogEntry.KeyedChange] {
        var (staged, small): ([LogEntry.KeyedChange], [LogEntry.KeyedChange]) = ([], [])
        func stage(_ change: LogEntry.Change, as form: StagedEffect, _ name: [UInt8]) {
            staged.append(LogEntry.KeyedChange(key: Space.staged.name(of: [form.rawValue] + name, in: slot), change: change))
        }
        for item in items {
            let place: [UInt8] = item.slot.map { [UInt8($0.rawValue >> 8), UInt8(truncatingIfNeeded: $0.rawValue)] } ?? []
            if Space(of: item.key, in: item.slot ?? slot) == .flush {
                // A flush that names its slot has a list of itself as its value.
                stage(item.slot == nil ? item.change : bundle(of: [item]), as: .flush, item.key + place)
            } else if item.change.size >= Limits.largeValueBytes {
                stage(item.change, as: item.slot == nil ? .value : .placedValue, place + item.key)
            } else {
                small.append(item)
            }
        }
        guard !small.isEmpty else { return staged }
        let name: [UInt8] = withUnsafeBytes(of: version.rawValue.bigEndian) { Array($0) }
        stage(bundle(of: small), as: .bundle, name)
        return staged
    }

    private static func bundle(of items: [LogEntry.KeyedChange]) -> LogEntry.Change {
        var writer: ByteWriter = ByteWriter()
        writer.write(items)
        return .set(Content(digesting: writer.bytes), expiry: nil)
    }

    private init?(ofName name: some Collection<UInt8>) {
        guard let byte = name.dropFirst(Space.prefixBytes).first else { return nil }
        self.init(rawValue: byte)
    }

    /// How many changes an entry of `Space.staged` stands for.
    package static func changeCount(of entry: EntryView) -> Int {
        guard StagedEffect(ofName: entry.key) == .bundle, entry.value.count >= 4 else { return 1 }
        return max(Int(entry.value.littleEndian(at: 0) as UInt32), 1)
    }

    /// Those changes, also if they have expired meanwhile.
    package static func changes(stagedAs item: KeyedEntry) throws(DecodeError) -> [LogEntry.KeyedChange] {
        let name: [UInt8] = Array(item.key.dropFirst(Space.prefixBytes + 1))
        let set: LogEntry.Change = .set(item.entry.content, expiry: item.entry.expiry)
        switch StagedEffect(ofName: item.key) {
        case .flush where item.entry.value.isEmpty, .value: return [LogEntry.KeyedChange(key: name, change: set)]
        case .placedValue:
            guard name.count >= 2, let slot = Slot(Int(name[0]) << 8 | Int(name[1])) else { throw .invalid("slot") }
            return [LogEntry.KeyedChange(key: Array(name.dropFirst(2)), change: set, slot: slot)]
        case .removal: return [LogEntry.KeyedChange(key: name, change: .delete)]
        case .flush, .bundle:
            var reader: ByteReader = ByteReader(item.entry.value)
            return try reader.readArray(elementBytesMin: 5)
        case nil: throw .invalid("form of a staged effect")
        }
    }
}
