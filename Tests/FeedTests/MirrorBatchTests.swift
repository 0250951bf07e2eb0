import TorcModel
import TorcRequests
import XCTest

@testable import TorcFeed

final class MirrorBatchTests: XCTestCase {
    private let mask = PageMask(high: 0x1234_5678_9ABC_DEF0, low: 77)

    private func record(_ kind: FeedRecord.Kind, _ name: UInt8, _ value: [UInt8] = []) -> FeedRecord {
        FeedRecord(kind, of: [name], in: Slot(Int(name))!, at: .zero, value: value)
    }

    func test_steps_keepTheLastChangeOfARecord_andTheOrderAroundFlushes() throws {
        var batch = MirrorBatch(mask: mask)
        let records = [
            record(.string, 2, [1]), record(.patchOfHead, 1, [8]), record(.delete, 2), record(.patchOfHead, 1, [9]),
            record(.flush, 0),
            record(.flush, 3), record(.string, 2, [4]),
        ]
        for record in records { try batch.add(record) }
        let steps = batch.takeSteps()
        XCTAssertEqual(
            steps.map { $0.changes.map(\.action) },
            [[.patch([[8], [9]], isCollection: true), .delete], [], [.set(.plain([4]))]])
        XCTAssertEqual(steps.map { $0.flushed.map(\.number) }, [[], [0, 3], []])
        XCTAssertEqual(batch.takeSteps(), [])
    }

    func test_patch_thatDoesNotFit_isRefused() throws {
        for first in [record(.delete, 1), record(.string, 1, [1, 2, 3])] {
            var batch = MirrorBatch(mask: mask)
            try batch.add(first)
            XCTAssertThrowsError(try batch.add(record(.patchOfString, 1, [1, 3, 0, 0, 0, 0, 13, 0])))
        }
    }

    func test_mask_movesAHeadWithItsPages_andTranslatesBack() throws {
        let (slot, id) = (Slot(5)!, CollectionID(version: Version(epoch: 3, sequence: 9), number: 1))
        var bytes = [UInt8](repeating: 7, count: 40)
        CollectionHead(.list, id: id).write(to: &bytes)
        let (head, page) = (Content.collection(bytes), id.name(in: .pages, of: slot) + [0, 0, 0, 2])
        let moved = try XCTUnwrap(mask.translate(head).head?.id)
        XCTAssertNotEqual(moved, id)
        XCTAssertEqual(mask.translate(name: page, in: slot), moved.name(ofPage: page, in: slot))
        XCTAssertEqual(mask.translate(mask.translate(head)), head)
        XCTAssertEqual(mask.translate(.plain(bytes)), .plain(bytes))
    }
}
