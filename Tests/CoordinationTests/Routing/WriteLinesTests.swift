import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCoordination

final class WriteLinesTests: XCTestCase {
    private let lane = Lane(ofToken: 7 << 48)
    private let node = NodeID("n1")!
    private var lines = WriteLines()

    private func add(_ numbers: [UInt64], inFlight: Set<UInt64>? = nil) {
        let writes = numbers.map { ResentWrites.Write(number: $0, id: RequestID(origin: 1, number: $0), slot: nil) }
        lines.add(writes, to: lane, isInFlight: (inFlight ?? Set(numbers)).contains)
    }

    private func takeNumbers() -> [UInt64]? { lines.takeList(of: lane, for: node)?.writes.map(\.number) }

    func test_singleWrite_needsNoList() {
        add([1])
        XCTAssertTrue(lines.isEmpty)
    }

    func test_list_isSentOncePerLink() {
        add([1, 2])
        XCTAssertEqual(takeNumbers(), [1, 2])
        XCTAssertNil(takeNumbers())
        lines.onLinkChanged(with: node)
        XCTAssertEqual(takeNumbers(), [1, 2])
    }

    func test_finishedWrite_staysListedBehindAnOpenOne() {
        add([1, 2, 3])
        _ = takeNumbers()
        add([2, 5], inFlight: [2, 5])
        XCTAssertEqual(takeNumbers(), [2, 3, 5])
    }

    func test_line_endsLongAfterItsWrites_andNamesTheNodesThatHaveIt() {
        add([1, 2])
        _ = takeNumbers()
        XCTAssertTrue(lines.removeEnded(now: .zero + .seconds(60)) { $0 == 1 }.isEmpty)
        XCTAssertTrue(lines.removeEnded(now: .zero + .seconds(61)) { _ in false }.isEmpty)
        XCTAssertEqual(lines.removeEnded(now: .zero + .seconds(71)) { _ in false }.map(\.nodes), [[node]])
        XCTAssertTrue(lines.isEmpty)
    }
}
