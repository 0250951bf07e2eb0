import TorcAdmin
import TorcBase
import TorcRequests
import XCTest

@testable import TorcModel

final class DatabaseLayoutTests: XCTestCase {
    private let key: [UInt8] = Array("key".utf8)

    private func copy<Value: WireFormat>(_ value: Value) throws -> Value {
        var writer = ByteWriter()
        writer.write(value)
        var reader = ByteReader(writer.bytes)
        return try reader.read()
    }

    func test_zeroInOneSlot_sharesItsSlotWithNoOtherDatabase() throws {
        let slot: Slot = try XCTUnwrap(Database.zeroInOneSlot.slot)
        XCTAssertEqual(slot, Slot(key: Array("db0".utf8)))
        XCTAssertFalse(Database.others.contains { $0.slot == slot })
        XCTAssertEqual(Database(of: Database.zeroInOneSlot.name(of: key), in: slot), .zeroInOneSlot)
        XCTAssertEqual(Database.zeroInOneSlot.number, 0)
    }

    func test_admits_databaseZeroOfItsOwnLayoutOnly() {
        for layout in DatabaseLayout.allCases {
            for database in [.zero, .zeroInOneSlot, Database(number: 1)] {
                XCTAssertEqual(
                    layout.admits(database.name(of: key), in: database.slot(of: key)),
                    database.number == 1 || database == layout.zero)
            }
        }
    }

    func test_wireForms_keepTheLayout() throws {
        for layout in DatabaseLayout.allCases {
            var procedure = Procedure([RESPCommand([key])], in: layout.zero, .two, isWrite: true)
            (procedure.need, procedure.rights) = (.nothing, [1])
            XCTAssertEqual(try copy(procedure), procedure)
            let (zero, one) = (Relocation.Place(key, in: layout.zero), Relocation.Place(key, in: Database(number: 1)))
            for relocation in [
                Relocation.move(zero, to: one), .copy(one, to: zero, replaces: true), .swap(one.database, layout.zero),
            ] {
                XCTAssertEqual(try copy(relocation), relocation)
                XCTAssertEqual(Relocation.Place(stagedAs: zero.stagedName, in: zero.slot, layout: relocation.layout), zero)
            }
        }
    }

    func test_swapWithZeroInOneSlot_locksTwoSlots() {
        XCTAssertEqual(
            Relocation.swap(.zero, Database(number: 1)).resolved(in: .single), .swap(.zeroInOneSlot, Database(number: 1)))
    }

    func test_history_keepsTheFoundingLayoutThroughChanges() throws {
        let time = Timestamp(milliseconds: 1)
        var history = RingHistory()
        history.takeOver(try XCTUnwrap(.founding(replicas: 3, .single, .auto)), at: time)
        XCTAssertEqual(history.state.settings?.areChanged, false)
        for _ in 0...RingHistory.itemsMax { history.add(.parameter(Parameter(.init(.readLeases), 1)), "", at: time) }
        let settings: RingSettings = try XCTUnwrap(try RingHistory(history.bytes).state.settings)
        XCTAssertEqual(settings.layout, .single)
        XCTAssertTrue(settings.areChanged)
    }
}
