import TorcBase
import TorcModel
import TorcRequests
import XCTest

final class SlotLockTests: XCTestCase {
    private let (one, two) = (Database(number: 1), Database(number: 2))

    private func checkWire<Value: WireFormat & Equatable>(_ value: Value) throws {
        var writer = ByteWriter()
        writer.write(value)
        var reader = ByteReader(writer.bytes)
        XCTAssertEqual(try Value(from: &reader), value)
        for count in writer.bytes.indices {
            var cut = ByteReader(Array(writer.bytes[..<count]))
            XCTAssertThrowsError(try Value(from: &cut))
        }
    }

    func test_stepsAndLocks_onTheWire_comeBackWholeOrNotAtAll() throws {
        let (version, place) = (Version(rawValue: 9), Relocation.Place([1], in: one))
        let id = SlotLock.ID(slot: place.slot, version: version)
        let steps: [LockStep] = [.commit(version), .abort(version), .forget(version), .ask(version)]
        for step in steps { try checkWire(step) }
        for relocation in [
            nil, Relocation.swap(.zero, two), .move(place, to: .init([], in: .zero)),
            .copy(place, to: .init([2], in: two), replaces: true),
        ] {
            var lock = SlotLock(id, home: id, relocation: relocation)
            (lock.state, lock.rangesDone, lock.after) = (.committed, 1, [7])
            try checkWire(lock)
        }
    }

    func test_stagedName_ofAnyKey_saysItsPlaceAndIsHiddenFromClients() {
        for database in [.zero, one, Database(number: 255)] {
            for key in [[], Array("{db1}".utf8), [UInt8](repeating: 0xFF, count: Limits.keyBytesMax)] {
                let place = Relocation.Place(key, in: database)
                XCTAssertEqual(Relocation.Place(stagedAs: place.stagedName, in: place.slot, layout: .sharded), place)
                XCTAssertNil(Database(of: place.stagedName, in: place.slot))
                XCTAssertFalse(Space.staged.end(in: place.slot).lexicographicallyPrecedes(place.stagedName))
            }
        }
    }
}
