import TorcBase
import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcReplication

final class LeaderIndexTests: XCTestCase {
    func test_index_afterRandomMoves_isThatOfTheModel() throws {
        var random = Random(seed: 3)
        let members = (1...5).map { Member.sample("n\($0)", disk: UInt64($0)) }
        let slots = Slot.all.prefix(40).map(ShardID.init(startingAt:))
        var index = LeaderIndex()
        var model: [ShardID: Member] = [:]
        for _ in 0..<3_000 {
            let slot = try XCTUnwrap(slots.randomElement(using: &random))
            let member = try XCTUnwrap(members.randomElement(using: &random))
            index.move(slot, from: model[slot], to: member)
            model[slot] = member
            XCTAssertEqual(index.leaders, Set(model.values).sorted())
        }
        for member in members {
            XCTAssertEqual(Array(index.shards(of: member)), slots.filter { model[$0] == member })
        }
    }
}
