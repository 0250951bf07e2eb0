import TorcBase
import TorcCommands
import TorcConsole
import TorcModel
import TorcRDB

/// A copy of a ring's keys and pages in a temporary file, which the change feed keeps up to date. Memory holds only their places.
///
/// Invariant: until `endRound`, it can also read each record as it was when the round began.
package final class RingImage {
    private typealias Place = RecordFile.Place
    private typealias Fingerprint = SIMD2<Int>

    /// A key as it is now.
    package struct Key {
        package let name: KeyName
        fileprivate let record: StoredRecord

        /// In Unix milliseconds.
        package var expiry: UInt64? { record.entry.expiry.map { max($0.milliseconds, 1) } }

        package func isAlive(at time: UInt64) -> Bool { expiry ?? .max > time }
    }

    /// A key that this round has written or deleted.
    package struct Change {
        package let name: KeyName
        package let key: Key?
        fileprivate let old: StoredRecord?

        /// If it had one, a server may have removed the key by its own clock.
        package var oldExpiry: UInt64? { old?.entry.expiry?.milliseconds }
    }

    private static let garbageBytesMin: Int = 64 << 20

    /// About the size of all keys and values.
    package private(set) var liveBytes: Int = 0
    private let only: Database?
    private let marker: [UInt8] = word("torc-export-\(UInt128.random(in: 0 ... .max))")
    private var file: RecordFile
    /// By database.
    private var keys: [[Fingerprint: Place]] = Array(repeating: [:], count: Database.count)
    private var pages: [Fingerprint: Place] = [:]
    /// Where this round's changed records were before it.
    private var oldKeys: [KeyName: Place?] = [:]
    private var oldPages: [Fingerprint: Place?] = [:]
    private lazy var present: ValueReader = ValueReader { [unowned self] name, slot throws(CLIError) in
        try pages[Self.fingerprint(name, in: slot)].map(file.read)?.entry
    }
    private lazy var past: ValueReader = ValueReader { [unowned self] name, slot throws(CLIError) in
        let page: Fingerprint = Self.fingerprint(name, in: slot)
        return try (oldPages[page] ?? pages[page]).map(file.read)?.entry
    }

    /// - Parameter only: nil means all databases.
    package init(only: Database?) throws(CLIError) { (self.only, file) = (only, try RecordFile()) }

    private static func fingerprint(_ name: [UInt8], in slot: Slot) -> Fingerprint { KeyName(slot.index, name).fingerprint }

    private static func key(named name: [UInt8], in slot: Slot) -> KeyName? {
        Database(of: name, in: slot).map { KeyName(Int($0.number), $0.key(of: name)) }
    }

    // MARK: Writing

    /// Adds a page of a snapshot, which is no change.
    package func load(_ piece: SlotPiece) throws(CLIError) {
        for item in piece.entries.entries { try update(item.key, in: piece.slot, isChange: false) { _ in item.entry } }
        try file.check()
    }

    /// - Parameter change: gets a function that reads the record's present entry, and returns the new one.
    package func update(
        _ name: [UInt8], in slot: Slot, isChange: Bool = true,
        _ change: (() throws(CLIError) -> Entry?) throws(CLIError) -> Entry?
    ) throws(CLIError) {
        func replace(_ old: Place?) throws(CLIError) -> Place? {
            let entry: Entry? = try change { () throws(CLIError) in try old.map(file.read)?.entry }
            let place: Place? = entry.map { file.add(name, $0, in: slot) }
            liveBytes += (place?.count ?? 0) - (old?.count ?? 0)
            return place
        }
        if let key = Self.key(named: name, in: slot) {
            guard only.map({ $0.number == key.database }) ?? true else { return }
            let fingerprint: Fingerprint = key.fingerprint
            let old: Place? = keys[key.database][fingerprint]
            if isChange, oldKeys[key] == nil { oldKeys[key] = .some(old) }
            keys[key.database][fingerprint] = try replace(old)
        } else if Space(of: name, in: slot) == .pages, only?.slot.map({ $0 == slot }) ?? true {
            let page: Fingerprint = Self.fingerprint(name, in: slot)
            if isChange, oldPages[page] == nil { oldPages[page] = .some(pages[page]) }
            pages[page] = try replace(pages[page])
        }
    }

    package func flush(_ database: Database) throws(CLIError) {
        for place in keys[Int(database.number)].values {
            let record: StoredRecord = try file.read(place)
            try update(record.name, in: record.slot) { _ in nil }
        }
    }

    /// Forgets what has changed. Once most of the file is garbage, the rest moves to a new one.
    package func endRound() throws(CLIError) {
        (oldKeys, oldPages) = ([:], [:])
        guard file.size > 2 * liveBytes + Self.garbageBytesMin else { return }
        let old: RecordFile = exchange(&file, with: try RecordFile())
        func move(_ places: inout [Fingerprint: Place]) throws(CLIError) {
            for index in places.indices {
                let record: StoredRecord = try old.read(places.values[index])
                places.values[index] = file.add(record.name, record.entry, in: record.slot)
            }
        }
        for database in keys.indices { try move(&keys[database]) }
        try move(&pages)
    }

    // MARK: Reading

    private func has(_ key: KeyName) -> Bool { keys[key.database][key.fingerprint] != nil }

    package func forEachKey(_ body: (Key) throws(CLIError) -> Void) throws(CLIError) {
        for places in keys {
            for place in places.values.sorted(by: { $0.lowerBound < $1.lowerBound }) {
                let record: StoredRecord = try file.read(place)
                if let name = Self.key(named: record.name, in: record.slot) { try body(Key(name: name, record: record)) }
            }
        }
    }

    /// Of the keys that it had when the round began, and those that the round has added.
    package func forEachName(_ body: (KeyName) throws(CLIError) -> Void) throws(CLIError) {
        try forEachKey { key throws(CLIError) in try body(key.name) }
        for (name, old) in oldKeys where old != nil && !has(name) { try body(name) }
    }

    package func forEachChange(_ body: (Change) throws(CLIError) -> Void) throws(CLIError) {
        for (name, old) in oldKeys.sorted(by: { $0.key.database < $1.key.database }) {
            if case let key = try key(name), key != nil || old != nil {
                try body(Change(name: name, key: key, old: old.map(file.read)))
            }
        }
    }

    package func key(_ name: KeyName) throws(CLIError) -> Key? {
        try keys[name.database][name.fingerprint].map(file.read).map { Key(name: name, record: $0) }
    }

    package func value(of key: Key) throws(CLIError) -> RDBValue {
        guard let value = try present.value(of: key.record) else { throw .corrupt(key.name) }
        return value
    }

    /// The commands that repeat the change at a server that has the key as it was, except for its own TTL.
    /// - Returns: nil if the key must be sent whole.
    package func delta(of change: Change, hasStreamCounters: Bool) throws(CLIError) -> [RedisRequest]? {
        guard let old = change.old, let new = change.key?.record, let id = new.entry.content.head?.id,
            id == old.entry.content.head?.id
        else { return nil }
        let prefix: [UInt8] = id.name(in: .pages, of: new.slot)
        let delta: CollectionDelta = CollectionDelta(of: change.name.bytes, hasStreamCounters: hasStreamCounters, marker: marker)
        { [self] page in
            let name: [UInt8] = prefix + withUnsafeBytes(of: UInt32(truncatingIfNeeded: page).bigEndian, Array.init)
            return oldPages[Self.fingerprint(name, in: new.slot)] != nil
        }
        let commands: [[[UInt8]]]? = try past.open(old) { pastContext, oldEntry throws(CLIError) in
            try present.open(new) { context, entry in try? delta.commands(from: (pastContext, oldEntry), to: (context, entry)) }
        }
        return commands?.map(RedisRequest.init(words:))
    }
}
