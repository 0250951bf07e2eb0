import TorcRequests
import TorcTestSupport
import XCTest

@testable import TorcBase
@testable import TorcEngine
@testable import TorcModel

/// The expectations of a transaction (WATCH), and answers that hold values.
final class TransactionTests: XCTestCase {
    private let now = Timestamp(milliseconds: 1_000)
    private let version = Version(epoch: 2, sequence: 9)
    private let old = Version(epoch: 1, sequence: 5)
    private let keys: [[UInt8]] = [[1], [2], [3]]

    private func entry(_ value: [UInt8], expiry: UInt64? = nil) -> Entry {
        Entry(value: value, version: old, timestamp: now, expiry: expiry.map { Timestamp(milliseconds: $0) })
    }

    private func one<Element>(_ elements: [Element], _ random: inout Random) -> Element {
        elements[Int.random(in: 0..<elements.count, using: &random)]
    }

    private func randomTable(_ random: inout Random) -> [[UInt8]: Entry] {
        var table: [[UInt8]: Entry] = [:]
        for key in keys where Bool.random(using: &random) {
            table[key] = entry([UInt8.random(in: 48...57, using: &random)], expiry: one([nil, 2_000], &random))
        }
        return table
    }

    // MARK: Laws

    func test_unmet_answersTheFirstExpectationThatFails() {
        var random = Random(seed: 19)
        var (done, undone) = (0, 0)
        for _ in 0..<3_000 {
            let table = randomTable(&random)
            let expectations = (0..<Int.random(in: 0...3, using: &random)).map { _ in
                KeyedWrite(
                    key: one(keys, &random),
                    write: Write(.read, if: one([.absent, .present, .version(old), .version(version)], &random), for: .kept))
            }
            let result = Batch(version: version, at: now) { table[$0] }.unmet(expectations)
            let failing = expectations.firstIndex { item in
                let present = table[item.key]
                return switch item.write.condition {
                case .absent: present != nil
                case .present: present == nil
                case .version(let version): present?.version != version
                default: true
                }
            }
            if let failing {
                undone += 1
                let present = Present(table[expectations[failing].key])
                XCTAssertEqual(result, .aborted(at: UInt32(failing), .conflict(present)))
            } else {
                done += 1
                XCTAssertNil(result)
            }
        }
        XCTAssertGreaterThan(min(done, undone), 500)
    }

    func test_reads_withinABatch_seeWhatIsBeforeThem() {
        let read = KeyedWrite(key: keys[0], write: Write(.read, for: .kept), isRequired: false)
        let set = KeyedWrite(key: keys[0], write: Write(.set([7]), for: .forever))
        let table = [keys[0]: entry([1])]
        var batch = Batch(version: version, at: now) { table[$0] }
        let result = batch.compute(.batch([read, set, read]), key: [])
        let made = Entry(value: [7], version: version, timestamp: now, expiry: nil)
        XCTAssertEqual(result.answer, .batch([.written(.old(.entry(entry([1])))), .written(), .written(.old(.entry(made)))]))
    }

    /// What a retry is answered: the same, but for long values.
    func test_answer_isRememberedWithoutLongValues() {
        let long = entry([UInt8](repeating: 1, count: Limits.rememberedValueBytesMax + 1))
        let answer = WriteAnswer.batch([
            .batch([.written(.old(.entry(long))), .written()]), .aborted(at: 0, .conflict(.entry(long))),
        ])
        XCTAssertEqual(
            answer.remembered,
            .batch([.batch([.written(.old(.replaced(old))), .written()]), .aborted(at: 0, .conflict(.replaced(old)))]))
    }
}
