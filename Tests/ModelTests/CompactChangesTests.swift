import TorcBase
import TorcTestRandom
import XCTest

@testable import TorcModel

final class CompactChangesTests: XCTestCase {
    private struct Change: Equatable {
        var name: [UInt8]
        var value: [UInt8]?
        var expiry: Timestamp?
        var isCollection = false
        var isPatch = false
        var slot: Slot?
    }

    private struct Changes: ChangeViews {
        let all: [Change]

        func forEachView(_ body: (ChangeView) -> Void) {
            for change in all {
                change.name.withUnsafeBytes { name in
                    (change.value ?? []).withUnsafeBytes { value in
                        var view = ChangeView(
                            key: name, value: change.value == nil ? nil : value, expiry: change.expiry,
                            isCollection: change.isCollection)
                        (view.isPatch, view.slot) = (change.isPatch, change.slot)
                        body(view)
                    }
                }
            }
        }
    }

    private var random = SeededGenerator(seed: 16)

    private func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

    /// Names begin as the one before, and their lengths lie around the most that is shared. The last change is a patch.
    private func changes() -> [Change] {
        var name: [UInt8] = []
        let count = number(1...12)
        return (1...count).map { index in
            name = Array(name.prefix(number(0...80))) + random.bytes(number(0...40))
            var change = Change(name: name, slot: [nil, Slot(0), Slot(16_383), Slot(16_383)][number(0...3)])
            guard index == count || number(0...4) > 0 else { return change }
            (change.value, change.isCollection) = (random.bytes(number(0...200)), number(0...1) == 0)
            change.isPatch = index == count || number(0...1) == 0
            if number(0...2) == 0 { change.expiry = Timestamp(milliseconds: random.next()) }
            return change
        }
    }

    private func entry(_ changes: [Change]) throws -> LogEntry {
        try XCTUnwrap(
            LogEntry(
                packing: Changes(all: changes), version: Version(epoch: 2, sequence: 9),
                request: RequestID(origin: 5, number: 6).ofPrimary, timestamp: Timestamp(milliseconds: 77), key: [],
                answer: BriefAnswer(.written(number: 3))))
    }

    private func bytes(_ value: some WireFormat) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(value)
        return writer.bytes
    }

    private func decoded(_ bytes: [UInt8]) throws -> LogEntry {
        var reader = ByteReader(bytes)
        return try reader.read()
    }

    private func replayed(_ bytes: [UInt8]) throws -> (changes: [Change], remembered: [UInt8]) {
        let name = UnsafeMutableRawBufferPointer.allocate(byteCount: EncodedLogEntry.nameBufferBytes, alignment: 1)
        defer { name.deallocate() }
        return try bytes.withUnsafeBytes { bytes in
            var (entry, found, writer) = (try EncodedLogEntry(bytes, nameBuffer: name), [Change](), ByteWriter())
            while let (view, _) = try entry.next() {
                found.append(
                    Change(
                        name: Array(view.key), value: view.value.map(Array.init), expiry: view.expiry,
                        isCollection: view.isCollection, isPatch: view.isPatch, slot: view.slot))
            }
            entry.writeRemembered(to: &writer)
            return (found, writer.bytes)
        }
    }

    func test_anyChanges_comeBackFromTheWire_andFromTheLog() throws {
        for _ in 0..<500 {
            let changes = changes()
            let entry = try entry(changes)
            let copy = try decoded(bytes(entry))
            XCTAssertEqual(copy, entry)
            XCTAssertEqual(copy.size, entry.size)
            XCTAssertEqual(try replayed(bytes(entry)).changes, changes)
            XCTAssertEqual(try replayed(bytes(entry)).remembered, bytes(entry.remembered))
        }
    }

    func test_anotherPageOfTheCollection_takesSixBytesBesideItsPatch() throws {
        let prefix = random.bytes(18)
        let pages = (0..<2).map { Change(name: prefix + [UInt8($0), 9], value: [1, 2, 3], isPatch: true, slot: Slot(7)) }
        XCTAssertEqual(try bytes(entry(pages)).count - bytes(entry([pages[0]])).count, 6 + 3)
    }

    func test_cutOff_throws_andGarbled_doesNotTrap() throws {
        for _ in 0..<200 {
            var bytes = bytes(try entry(changes()))
            XCTAssertThrowsError(try decoded(Array(bytes.prefix(number(0...(bytes.count - 1))))))
            for _ in 0..<10 {
                bytes[number(36...(bytes.count - 1))] = UInt8(number(0...255))
                _ = try? replayed(bytes)
                if let entry = try? decoded(bytes) { XCTAssertEqual(try decoded(self.bytes(entry)).keyCount, entry.keyCount) }
            }
        }
    }

    /// No leader sends this, but the packed form allows it.
    func test_singlePatchUnderALongKey_isWrittenAgain() throws {
        let key = random.bytes(3_000)
        var writer = ByteWriter()
        writer.writeRaw([UInt8](repeating: 1, count: 32))
        writer.write(key)
        writer.writeRaw([PackedChanges.Kind.patch.rawValue, 0])
        writer.write([7, 8])
        writer.write(BriefAnswer(.written()))
        XCTAssertEqual(try replayed(bytes(decoded(writer.bytes))).changes, [Change(name: key, value: [7, 8], isPatch: true)])
    }
}
