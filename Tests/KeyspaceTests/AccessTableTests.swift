import TorcAdmin
import TorcBase
import TorcModel
import XCTest

@testable import TorcKeyspace

final class AccessTableTests: XCTestCase {
    private let now = Timestamp(milliseconds: 1_800_000_000_000)

    private func id(_ number: Int) -> AccessRecord.ID { Array("key\(number)".utf8).withUnsafeBytes(AccessRecord.ID.init) }
    private func time(_ milliseconds: Int) -> Timestamp { Timestamp(milliseconds: UInt64(Int(now.milliseconds) + milliseconds)) }

    func test_putAndRemove_inAnyOrder_agreeWithADictionary() {
        for slot in [Slot(key: [1]), Database(number: 1).slot(of: [])] {
            let table = AccessTable(of: slot)
            var (model, random) = ([Int: AccessRecord](), Random(seed: 1))
            for step in 0..<20_000 {
                let number = Int.random(in: 0..<1_500, using: &random)
                // It grows, and then shrinks.
                let isPut = Int.random(in: 0..<20_000, using: &random) > step
                model[number] = isPut ? AccessRecord(tag: id(number).tag, at: time(step), counter: UInt8(step % 200)) : nil
                if let record = model[number] {
                    table.put(record, inPart: id(number).part, keys: 1_500, at: now)
                } else {
                    table.remove(id(number))
                }
                let other = Int.random(in: 0..<1_500, using: &random)
                XCTAssertEqual(table[id(other)], model[other])
            }
            XCTAssertEqual(table.count, model.count)
        }
    }

    func test_recordsOfKeysThatAreGone_makeWayForNewerOnes() {
        let table = AccessTable(of: Slot(key: [1]))
        for number in 0..<5_000 {
            let at = time(number * 100)
            table.put(AccessRecord(tag: id(number).tag, at: at, counter: 5), inPart: id(number).part, keys: 100, at: at)
        }
        XCTAssertLessThan(table.count, 500)
        XCTAssertTrue((4_900..<5_000).allSatisfy { table[id($0)] != nil })
    }

    func test_idleTime_isNeverTooLong_andAtMostOneUnitTooShort() {
        for readAt in 0..<64 {
            let record = AccessRecord(tag: 1, at: time(readAt), counter: 5)
            for idle in 0..<200 {
                XCTAssertTrue((idle - 63...idle).contains(Int(record.idleMilliseconds(at: time(readAt + idle)))))
            }
        }
    }

    func test_use_isByTheLaterOfReadAndWrite_andTheCounterDecaysByTheMinute() {
        let record = AccessRecord(tag: 1, at: now, counter: 20)
        let late = AccessRecord.use(record, writtenAt: time(-9_000), at: time(192_000), Parameters())
        XCTAssertEqual([late.idleMilliseconds, UInt64(late.frequency)], [191_937, 17])
        XCTAssertEqual(AccessRecord.use(record, writtenAt: time(5_000), at: time(6_000), Parameters()).idleMilliseconds, 1_000)
        XCTAssertEqual(record.idleMilliseconds(at: time(-5_000)), 0)
    }

    func test_counter_growsWithTheSquareRootOfTheAccesses() {
        var (counter, random) = (AccessRecord.newKeyCounter, Random(seed: 1))
        let parameters = Parameters()
        for _ in 0..<100_000 { counter = AccessRecord.increment(counter, parameters, using: &random) }
        // n steps take 5n² accesses.
        XCTAssertEqual(Int(counter), 5 + 141, accuracy: 20)
    }
}
