import TorcModel
import TorcRequests
import XCTest

@testable import TorcEngine

final class FetchedSlotsTests: XCTestCase {
    private let key = Array("key".utf8)
    private let id = CollectionID(version: Version(epoch: 1, sequence: 1), number: 0)
    private var slot: Slot { Slot(key: key) }
    private var page: [UInt8] { id.name(in: .pages, of: slot) + [0, 0, 0, 1] }

    private func fetched(head: Content?) -> FetchedSlots {
        let (fetched, time) = (FetchedSlots(), Timestamp(milliseconds: 5))
        func entry(_ content: Content) -> Entry { Entry(content, version: id.version, timestamp: time, expiry: nil) }
        var answer = FetchAnswer(position: id.version, time: time)
        answer.items = [.init(name: key, entry: head.map(entry)), .init(name: page, entry: entry(.plain([1])))]
        fetched.add(
            answer, to: SlotFetch(for: TransactionID(startedAt: time, request: RequestID(origin: 1, number: 1))), from: slot)
        return fetched
    }

    func test_page_isKeptOnlyIfItsKeyIsLocked() {
        let head = CollectionHead(.list, id: id, pageBytes: 1)
        var bytes = [UInt8](repeating: 0, count: head.bytes)
        head.write(to: &bytes)
        XCTAssertNotNil(fetched(head: .collection(bytes))[page, in: slot])
        XCTAssertNil(fetched(head: nil)[page, in: slot], "its collection has been renamed")
    }
}
