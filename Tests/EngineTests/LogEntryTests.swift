import XCTest

@testable import TorcBase
@testable import TorcEngine
@testable import TorcModel

final class LogEntryTests: XCTestCase {
    private let version = Version(epoch: 3, sequence: 17)
    private let request = RequestID(origin: 5, number: 6)
    private let time = Timestamp(milliseconds: 1_795_251_600_123)
    private let key = Array("key".utf8)

    /// About the most that lies beside the key in one piece of memory.
    private static let counts = [0, 1, LogEntry.smallValueBytesMax, LogEntry.smallValueBytesMax + 1]
    private static let answers: [WriteAnswer] = [.written(), .written(number: 7), .written(number: .min), .conflict(.nothing)]

    private func value(_ count: Int) -> [UInt8] { (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 7 &+ 1) } }

    private func entry(_ change: LogEntry.Change, key: [UInt8]? = nil, _ answer: WriteAnswer = .written()) -> LogEntry {
        LogEntry(version: version, request: request, timestamp: time, key: key ?? self.key, change: change, answer: answer)
    }

    private func entry(inPlace value: [UInt8], key: [UInt8], _ answer: WriteAnswer) -> LogEntry {
        key.withUnsafeBytes { key in
            value.withUnsafeBytes { value in
                LogEntry(
                    version: version, request: request, timestamp: time, key: key, smallValue: value, answer: BriefAnswer(answer))
            }
        }
    }

    private func bytes(_ words: any WireFormat...) -> [UInt8] {
        var writer = ByteWriter()
        for word in words { word.write(to: &writer) }
        return writer.bytes
    }

    /// Every kind, no two alike.
    private var changes: [LogEntry.Change] {
        let sets = Self.counts.flatMap { count -> [LogEntry.Change] in
            [nil, time].map { .set(value: value(count), expiry: $0) }
        }
        let several: [LogEntry.KeyedChange] = (sets + [.delete, .nothing]).enumerated().map {
            LogEntry.KeyedChange(key: [UInt8($0)], change: $1)
        }
        return sets + [.delete, .nothing, .several([]), .several(several), .several(several.reversed())]
    }

    func test_smallValue_fromArraysOrFromWhereItLies_isTheSameEntry() {
        for count in Self.counts where count <= LogEntry.smallValueBytesMax {
            for key in [[], key] {
                for answer in Self.answers {
                    let value = value(count)
                    let one = entry(.set(value: value, expiry: nil), key: key, answer)
                    let other = entry(inPlace: value, key: key, answer)
                    XCTAssertEqual(one, other)
                    XCTAssertEqual(bytes(one), bytes(other))
                    XCTAssertEqual(one.size, other.size)
                    XCTAssertEqual(other.key, key)
                    XCTAssertEqual(other.change, .set(value: value, expiry: nil))
                    XCTAssertEqual(other.answer.answer, answer)
                }
            }
        }
    }

    func test_encodedEntry_showsTheSameChanges_andThrowsIfCutOff() throws {
        let large = LogEntry.Change.set(Content(digesting: value(Limits.largeValueBytes)), expiry: time)
        let placed = [large, .set(.collection([1, 2]), expiry: nil)].map { $0.placed(under: [9], in: Slot(key: [9])) }
        let shard = ShardID(startingAt: Slot(key: []))
        func read(_ bytes: some Collection<UInt8>) throws -> [String] {
            let name = UnsafeMutableRawBufferPointer.allocate(byteCount: EncodedLogEntry.nameBufferBytes, alignment: 1)
            defer { name.deallocate() }
            return try Array(bytes).withUnsafeBytes { bytes in
                var (encoded, found) = (try EncodedLogEntry(bytes, nameBuffer: name), [String]())
                while let (change, digest) = try encoded.next() {
                    let new = change.value.map {
                        Entry(
                            change.isCollection ? .collection(Array($0)) : Content(Array($0), digest: digest),
                            version: encoded.version, timestamp: encoded.timestamp, expiry: change.expiry)
                    }
                    found.append(describe(Array(change.key), change.slot ?? shard.firstSlot, new))
                }
                return found
            }
        }
        func describe(_ key: [UInt8], _ slot: Slot, _ new: Entry?) -> String {
            "\(key) \(slot) \(new.map { XXH3.hash(bytes($0)) } ?? 0)"
        }
        for change in changes + placed + [large] {
            var wanted: [String] = []
            entry(change).forEachChange(of: shard) { wanted.append(describe($0, $1, $2)) }
            let whole = bytes(entry(change))
            XCTAssertEqual(try read(whole), wanted)
            XCTAssertThrowsError(try read(whole.dropLast(3)))
        }
    }

    func test_entry_givesBackWhatItWasMadeOf_andEqualsNoOther() {
        for (index, change) in changes.enumerated() {
            for answer in Self.answers {
                let entry = entry(change, answer)
                XCTAssertEqual(entry.version, version)
                XCTAssertEqual(entry.request, request)
                XCTAssertEqual(entry.timestamp, time)
                XCTAssertEqual(entry.key, key)
                XCTAssertEqual(entry.withKey { Array($0) }, key)
                XCTAssertEqual(entry.change, change)
                XCTAssertEqual(entry.answer.answer, answer)
                for (other, another) in changes.enumerated() {
                    XCTAssertEqual(entry == self.entry(another, answer), index == other)
                }
            }
        }
    }

    /// Who is shown a small value does nothing else with the entry.
    func test_withSmallValue_showsOnlyWhatTheKeyGetsForEver() {
        for change in changes {
            var small: [UInt8]?
            if case .set(let content, nil) = change, content.bytes.count <= LogEntry.smallValueBytesMax { small = content.bytes }
            var shown: (key: [UInt8], value: [UInt8])?
            let result: Void? = entry(change).withSmallValue { shown = (Array($0), Array($1)) }
            XCTAssertEqual(shown?.value, small)
            XCTAssertEqual(shown?.key, small == nil ? nil : key)
            XCTAssertEqual(result == nil, small == nil)
        }
    }

    func test_size_countsEachByte_whereverItLies() {
        let empty = entry(.delete, key: []).size
        for count in Self.counts {
            for expiry in [nil, time] {
                XCTAssertEqual(entry(.set(value: value(count), expiry: expiry)).size, empty + key.count + count)
            }
            let one = LogEntry.KeyedChange(key: key, change: .set(value: value(count), expiry: nil))
            XCTAssertGreaterThanOrEqual(entry(.several([one, one]), key: []).size, empty + 2 * (key.count + count))
        }
    }

    func test_forEachChange_namesEachKeyWithWhatItGets() {
        func made(by change: LogEntry.Change) -> Entry? {
            guard case .set(let content, let expiry) = change else { return nil }
            return Entry(value: content.bytes, version: version, timestamp: time, expiry: expiry)
        }
        for change in changes {
            let expected: [LogEntry.KeyedChange]
            if case .several(let several) = change { expected = several } else { expected = [.init(key: key, change: change)] }
            let entry = entry(change)
            var seen: [(key: [UInt8], entry: Entry?)] = []
            entry.forEachChange(in: Slot(key: [])) { seen.append(($0, $1)) }
            let changing = expected.filter { $0.change != .nothing }
            XCTAssertEqual(seen.map(\.key), changing.map(\.key))
            XCTAssertEqual(seen.map(\.entry), changing.map { made(by: $0.change) })
            for item in expected { XCTAssertEqual(entry.entry(of: item.key, in: Slot(key: [])), made(by: item.change)) }
            XCTAssertNil(entry.entry(of: Array("another".utf8), in: Slot(key: [])))
        }
    }

    func test_entryOfADraft_isThatOfItsChange() throws {
        for (count, bytes) in [(0, 0), (3, 0), (3, 2_000), (3, Limits.largeValueBytes), (Limits.batchWritesMax + 1, 1)] {
            let draft = Draft { _, _ in }
            draft.begin(version, in: Slot(key: key), at: time)
            for number in 0..<count {
                let item = draft.entry(Array("key\(number)".utf8))
                draft.edit(item, as: number == 2 ? .collection : .plain, count: number == 2 ? 9 : bytes).initializeMemory(
                    as: UInt8.self, repeating: 7)
                if number == 0 { draft.setExpiry(time, of: item) }
                if number == 1 { draft.remove(item) }
            }
            let (made, wanted) = (LogEntry(draft, request: request, key: key, answer: BriefAnswer()), entry(draft.change))
            XCTAssertEqual(made, wanted)
            XCTAssertEqual(made.size, wanted.size)
            XCTAssertEqual(self.bytes(made), self.bytes(wanted))
            var reader = ByteReader(self.bytes(made))
            XCTAssertEqual(try LogEntry(from: &reader).size, made.size)
        }
    }

    /// Whatever lies in one piece of memory, other nodes and the disk are told the same words.
    func test_onTheWire_itIsItsWords_readBackEqual_andRefusedWhenCut() throws {
        for change in changes {
            for answer in Self.answers {
                let entry = entry(change, answer)
                let written = bytes(entry)
                XCTAssertEqual(
                    written, bytes(version, request, time) + [UInt8(key.count), 0, 0, 0] + key + bytes(change, answer))
                var reader = ByteReader(written + [0xFF])
                let read: LogEntry = try reader.read()
                XCTAssertEqual(read, entry)
                XCTAssertEqual(read.withSmallValue { $1.count }, entry.withSmallValue { $1.count }, "large values are shared")
                XCTAssertEqual(reader.remaining, 1)
                for count in 0..<written.count {
                    var cut = ByteReader(written, in: 0..<count)
                    XCTAssertThrowsError(try LogEntry(from: &cut), "\(count) of \(written.count) bytes")
                }
            }
        }
    }

    func test_largePackedEntry_isSharedWithTheOutput_whichKeepsItAlive() throws {
        for (keys, isShared) in [(60, false), (70, true)] {
            let change = LogEntry.Change.several(
                (0..<keys).map { .init(key: [UInt8($0)], change: .set(value: value(1_000), expiry: nil)) })
            var (output, copying) = (Output(), ByteWriter())
            ByteWriter.append(to: &output) { $0.writeFramed(entry(change)) }
            // An entry of the same size would reuse the memory of the first one, had that been freed.
            let other = entry(change, key: Array("yek".utf8))
            copying.writeFramed(entry(change))
            XCTAssertEqual(output.hasShared, isShared)
            XCTAssertFalse(copying.output.hasShared)
            withExtendedLifetime(other) { XCTAssertTrue(output.whole == copying.bytes) }
            var reader = ByteReader(Array(output.whole.dropFirst(4)))
            XCTAssertEqual(try reader.read() as LogEntry, entry(change))
        }
    }
}
