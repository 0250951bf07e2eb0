import TorcBase
import TorcModel
import XCTest

@testable import TorcStorage

final class LogBatchTests: XCTestCase {
    private func batch(valueBytes: Int) -> LogBatch {
        let value = [UInt8](repeating: 1, count: valueBytes)
        let changes = (0..<(1 << 20) / valueBytes).map {
            LogEntry.KeyedChange(key: [UInt8($0)], change: .set(value: value, expiry: nil))
        }
        let entry = LogEntry(
            version: Version(epoch: 1, sequence: 1), request: RequestID(origin: 1, number: 1),
            timestamp: Timestamp(milliseconds: 1), key: [], change: .several(changes))
        var batch = LogBatch()
        for _ in 0..<32 { batch.put(entry, in: slot(1)) }
        return batch
    }

    /// Otherwise a stuck disk would let gigabytes of small writes pile up.
    func test_weight_discountsLargeValues_butNotSharedEntriesOfSmallOnes() {
        var small = batch(valueBytes: 32 << 10)
        XCTAssertTrue(small.output.hasShared)
        XCTAssertEqual(small.weight >> 20, 16)
        XCTAssertEqual(batch(valueBytes: 1 << 20).weight >> 20, 1)
        small.removeAll()
        XCTAssertEqual(small.weight, LogFrame.headBytes)
    }
}
