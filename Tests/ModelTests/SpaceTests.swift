import TorcBase
import TorcModel
import XCTest

final class SpaceTests: XCTestCase {
    private let spaces: [Space] = [.database, .scripts, .replies, .pages, .garbage]

    func test_name_inEverySlot_isNoKeyOfThatSlot() {
        for slot in Slot.all {
            for space in spaces {
                let name = space.name(of: Array("{a}".utf8), in: slot)
                XCTAssertEqual(Space(of: name, in: slot), space)
                XCTAssertEqual(
                    Database(of: name, in: Slot(key: name)), .zero, "the same bytes are a client's key where they hash to")
            }
        }
    }

    func test_databases_haveASlotEach() throws {
        for database in Database.others {
            let slot = try XCTUnwrap(database.slot)
            XCTAssertEqual(Database(of: database.name(of: []), in: slot), database)
            XCTAssertEqual(database.key(of: database.name(of: [1, 2])), [1, 2])
        }
        XCTAssertEqual(Database(number: 1).slot, Slot(3217))
        XCTAssertEqual(Database(number: 1).name(of: [9]), [0x7B, 0xFF, 0x7D, 1, 9], "names are on disk")
    }

    func test_startAndEnd_encloseTheShortestAndTheLongestName() {
        let slot = Space.scriptSlot
        for space in spaces {
            XCTAssertTrue(space.start(in: slot).lexicographicallyPrecedes(space.name(of: [], in: slot)))
            let longest = space == .database || space == .staged ? Limits.keyBytesMax + 1 : Limits.formerKeyBytesMax
            let last = space.name(of: Array(repeating: 0xFF, count: longest), in: slot)
            XCTAssertTrue(last.lexicographicallyPrecedes(space.end(in: slot)))
        }
    }
}
