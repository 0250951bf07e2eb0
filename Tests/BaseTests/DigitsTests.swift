import TorcTestRandom
import XCTest

@testable import TorcBase

final class DigitsTests: XCTestCase {
    /// The law: what is written is the number as anybody writes it, and no byte behind it.
    func test_write_anyNumber_isItsDecimalDigits() {
        var random = SeededGenerator(seed: testRandom.next())
        let powers = (0..<20).map { (0..<$0).reduce(UInt64(1)) { power, _ in power * 10 } }
        let any = (0..<200).map { UInt64.random(in: 0...(UInt64.max >> UInt64($0 % 64)), using: &random) }
        for number in [0, .max] + powers.flatMap({ [$0 - 1, $0, $0 + 1] }) + any {
            var bytes = [UInt8](repeating: 0xFF, count: Digits.countMax + 1)
            let count = bytes.withUnsafeMutableBufferPointer { $0.baseAddress.map { Digits.write(number, to: $0) } } ?? 0
            XCTAssertEqual(String(decoding: bytes[..<count], as: UTF8.self), String(number))
            XCTAssertEqual(bytes[count], 0xFF)
        }
    }
}
