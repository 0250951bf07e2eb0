import TorcBase
import TorcModel
import TorcTestRandom
import XCTest

final class PatchTests: XCTestCase {
    private let version = Version(epoch: 2, sequence: 900)
    private var random = SeededGenerator(seed: 61)

    private func patch(from base: [UInt8], to value: [UInt8], room: Int = 1 << 18) -> [UInt8]? {
        var buffer = [UInt8](repeating: 0, count: room)
        let digest = value.count >= Limits.largeValueBytes ? ContentDigest(of: value) : nil
        return buffer.withUnsafeMutableBytes { buffer in
            base.withUnsafeBytes { base in
                value.withUnsafeBytes {
                    PatchWriter.write($0, digest: digest, over: base, distance: 7, to: buffer).map(Array.init)
                }
            }
        }
    }

    /// Nil if the patch is damaged, does not fit, or has another checksum.
    private func result(of bytes: [UInt8], on base: [UInt8]) -> [UInt8]? {
        bytes.withUnsafeBytes { bytes in
            guard let patch = Patch(bytes, of: version), let value = base.withUnsafeBytes(patch.result(of:)) else { return nil }
            return value.withUnsafeBytes(patch.hasResult) ? value : nil
        }
    }

    private func edited(_ base: [UInt8], edits: Int) -> [UInt8] {
        var value = base
        for _ in 0..<edits {
            let start = Int.random(in: 0...value.count, using: &random)
            let end = min(value.count, start + Int.random(in: 0...40, using: &random))
            value.replaceSubrange(start..<end, with: random.bytes(Int.random(in: 0...40, using: &random)))
        }
        return value
    }

    /// As `Node` has it: the ends of the items, then the items.
    private func page(_ items: [[UInt8]]) -> [UInt8] {
        var end = 0
        let numbers =
            [items.count]
            + items.map { item in
                end += item.count
                return end
            }
        return numbers.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] } + items.joined()
    }

    func test_anyEdits_giveAPatchThatMakesTheValue() throws {
        for round in 0..<2_000 {
            // Few different bytes make false matches.
            let mask: UInt8 = [0, 1, 3, 0xFF][round % 4]
            let base = random.bytes(Int.random(in: 1...(round % 10 == 0 ? 5_000 : 300), using: &random)).map { $0 & mask }
            let value = edited(base, edits: round % 7)
            XCTAssertEqual(result(of: try XCTUnwrap(patch(from: base, to: value)), on: base), value, "round \(round)")
        }
    }

    func test_oneEditOfALargeValue_takesAFewBytes() throws {
        let base = random.bytes(200_000)
        var flipped = base
        flipped[123_456] ^= 4
        for value in [base, flipped, base + [1, 2, 3], Array(base.dropLast(150_000))] {
            let bytes = try XCTUnwrap(patch(from: base, to: value))
            XCTAssertLessThan(bytes.count, 40)
            XCTAssertEqual(result(of: bytes, on: base), value)
            let keeps = bytes.withUnsafeBytes { bytes in base.withUnsafeBytes { Patch(bytes, of: version)?.keeps($0) } }
            XCTAssertEqual(keeps, value == base)
        }
    }

    func test_itemAddedToOrRemovedFromAPage_takesLittleMoreThanTheItem() throws {
        let items = (0..<150).map { Array("member:\($0 * 7919 % 100_000)".utf8) + random.bytes(8) }
        for index in 0...items.count {
            let (shorter, longer) = (page(items), page(items[..<index] + [random.bytes(21)] + items[index...]))
            for (base, value, bytesMax) in [(shorter, longer, 21 + 48), (longer, shorter, 48)] {
                let bytes = try XCTUnwrap(patch(from: base, to: value))
                XCTAssertLessThanOrEqual(bytes.count, bytesMax, "item \(index)")
                XCTAssertEqual(result(of: bytes, on: base), value)
            }
        }
    }

    func test_editsFarApart_areFoundEach() throws {
        let base = random.bytes(4_000)
        let value = Array(base[..<500] + random.bytes(30) + base[500..<3_000] + base[3_100...])
        XCTAssertLessThan(try XCTUnwrap(patch(from: base, to: value)).count, 80)
    }

    func test_valueWithNothingInCommon_getsNoPatch() {
        XCTAssertNil(patch(from: random.bytes(4_000), to: random.bytes(4_000), room: 2_000))
    }

    func test_otherBase_orDamagedPatch_makesNoWrongValue() throws {
        let base = random.bytes(600)
        let value = edited(base, edits: 4)
        let bytes = try XCTUnwrap(patch(from: base, to: value))
        for count in 0..<bytes.count { XCTAssertNil(result(of: Array(bytes.prefix(count)), on: base)) }
        for index in bytes.indices {
            for bit in 0..<8 {
                var damaged = bytes
                damaged[index] ^= 1 << bit
                XCTAssertEqual(result(of: damaged, on: base) ?? value, value)
            }
        }
        XCTAssertNil(result(of: bytes, on: Array(base.prefix(300))))
        XCTAssertNil(result(of: bytes, on: base.map { $0 ^ 1 }))
    }
}
