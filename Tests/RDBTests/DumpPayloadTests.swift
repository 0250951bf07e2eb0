import TorcBase
import TorcTestRandom
import XCTest

@testable import TorcRDB

final class DumpPayloadTests: XCTestCase {
    func test_checksum_matchesTheCheckValueAndRedis() {
        XCTAssertEqual(bytes("'123456789'").withUnsafeBytes(CRC64.checksum), 0xE9C6_D914_C4B8_D9CA)
        XCTAssertEqual(DumpPayload.encode(.string(bytes("'v'"))), bytes("00 01 'v' 0a00 9108ceb219388ace"))
    }

    func test_decode_everyEncoding_givesItsValue() {
        for (body, value) in Samples.all { XCTAssertEqual(decode(sealed(bytes(body))), .success(value), body) }
    }

    func test_decode_anyEncodedValue_givesItBack() {
        for seed: UInt64 in 0..<300 {
            var random = SeededGenerator(seed: seed)
            let value = random.value(countMax: seed % 10 == 0 ? 300 : 10)
            XCTAssertTrue(decode(DumpPayload.encode(value)) == .success(value), "seed \(seed)")
        }
    }

    func test_decode_bothFormsOfABorderlineBackLength_areRead() {
        let element = [UInt8](repeating: 0x62, count: 16_378)
        for (size, backLength) in [(16_392, "7fff"), (16_393, "00ffff")] {
            var body = bytes("14 80")
            body.append(bigEndian: UInt32(size))
            body.append(littleEndian: UInt32(size))
            body += bytes("0100 f0 fa3f0000") + element + bytes("\(backLength) ff")
            XCTAssertTrue(decode(sealed(body)) == .success(.set(RDBStrings([element]))), backLength)
        }
    }

    func test_decode_wrongFooter_isRefused() {
        let payload = sealed(bytes("00 01 'v'"))
        for index in payload.indices {
            var changed = payload
            changed[index] ^= 1
            XCTAssertEqual(decode(changed), .failure(.wrongChecksum))
            XCTAssertEqual(decode(Array(payload[..<index])), .failure(.wrongChecksum))
        }
        XCTAssertEqual(decode(sealed(bytes("00 01 'v'"), version: 160)), .failure(.unknownVersion(160)))
        XCTAssertEqual(decode(sealed(bytes("00 01 'v'"), version: 81)), .success(.string(bytes("'v'"))))
    }

    func test_decode_whatTorcCannotHold_isRefusedByName() {
        let cases: [(body: String, version: UInt16, name: String)] = [
            ("1c 00 00", 14, "arrays"), ("63", 14, "values of RDB type 99"),
            ("07 81 45e25238df912c03", 12, "values of the module type ReJSON-RL"),
            ("17 01 01 'p' 01 01 'f' 01 'v'", 81, "path hashes"), ("18 \(Samples.triple)", 80, "values of RDB type 24"),
        ]
        for (body, version, name) in cases {
            XCTAssertEqual(decode(sealed(bytes(body), version: version)), .failure(.unsupported(name)), body)
        }
    }

    func test_decode_bitmapWithRuns_hasTheirBits_unlessAContainerRepeats() {
        let start = "0100000000000000 00000000"
        let runs = bytes("21 04 1f \(start) 3b300000 01 00001400 0200 0100 0100 0600 1200")
        XCTAssertEqual(decode(sealed(runs, version: 17)), .success(.string([0x63, 0xFF, 0xFF, 0x80])))
        let twice = bytes("21 04 25 \(start) 3b300100 03 00000000 00000000 0100 0100 0000 0100 0200 0000")
        XCTAssertEqual(decode(sealed(twice, version: 17)), .failure(.damaged("a bitmap has an invalid form")))
    }

    func test_decode_hashWithExpiries_hasTheirTimes() {
        let expected = RDBValue.expiringHash(strings("a", "b"), expiries: [5])
        let cases: [(body: String, version: UInt16)] = [
            ("16 01 05 01 'a' 01 'b'", 12), ("18 0400000000000000 01 02 01 'a' 01 'b'", 12),
            ("19 \(Samples.time) \(Samples.triple.replacing("00 01 ff", with: "05 01 ff"))", 12),
            ("16 01 01 'a' 01 'b' 0500000000000000", 80),
        ]
        for (body, version) in cases { XCTAssertEqual(decode(sealed(bytes(body), version: version)), .success(expected), body) }
        XCTAssertEqual(decode(DumpPayload.encode(expected)), .success(expected))
        let withoutExpiry = sealed(bytes("16 01 01 'a' 01 'b' ffffffffffffffff"), version: 80)
        XCTAssertEqual(decode(withoutExpiry), .success(.hash(strings("a", "b"))))
    }

    func test_decode_inconsistentValue_saysWhatIsWrong() {
        let (group, time, id) = (Samples.group, Samples.time, Samples.id)
        let node = Samples.entries.dropFirst(3).dropLast(8)
        let cases = [
            ("00 01 'v' 00", "bytes follow the value"), ("01 00", "a collection is empty"),
            ("05 01 01 'a' 000000000000f87f", "a score is not a number"), ("03 01 01 'a' 01 'x'", "a score is not a number"),
            ("10 \(Samples.triple)", "a hash field has no value"), ("01 81 ffffffffffffffff", "the data ends too early"),
            ("00 c3 00 01", "a compressed string has an impossible length"),
            ("00 c3 02 80 00100000 0061", "a compressed string has an impossible length"),
            ("00 c3 02 02 0061", "a compressed string is invalid"), ("00 c3 02 03 2000", "a compressed string is invalid"),
            ("0f 02 \(node) \(node) 02 0101 00", "stream entries are out of order"),
            ("0f 01 \(node) 02 0101 00", "a stream has the wrong length"),
            ("0f 01 \(node) 01 0100 00", "a stream entry is above the last id"),
            ("13 \(group) 00", "a pending entry has no consumer"),
            ("13 \(group) 01 01 'c' \(time) 02 \(id) \(id)", "a consumer owns an entry that is not pending for it"),
        ]
        for (body, reason) in cases { XCTAssertEqual(decode(sealed(bytes(body))), .failure(.damaged(reason)), body) }
    }

    func test_decode_payloadThatExpands_stopsAtTheBudget() {
        var compressed = bytes("00 c3 4bba 80 00040741 0061")
        for _ in 0..<1_000 { compressed += bytes("e0ff00") }
        XCTAssertTrue(decode(sealed(compressed)) == .success(.string(Array(repeating: 0x61, count: 264_001))))
        XCTAssertTrue(decode(sealed(compressed), bytesMax: 100_000) == .failure(.tooLarge))

        // A field that entries share is stored once.
        var stream = RDBStream()
        stream.strings = RDBStrings((0..<200).map { Array(repeating: 0x66, count: $0 % 2 == 0 ? 40 : 0) })
        stream.entries = (0..<100).map { .init(id: .init(1, UInt64($0)), strings: 2 * $0..<2 * $0 + 2) }
        stream.lastID = .init(2, 0)
        let payload = DumpPayload.encode(.stream(stream))
        XCTAssertTrue(decode(payload, bytesMax: 4 * payload.count) == .failure(.tooLarge))
    }

    func test_decode_anyPrefixOfAValue_isRefused() {
        for body in Samples.all.map({ bytes($0.body) }) {
            for count in body.indices { XCTAssertThrowsError(try decode(sealed(Array(body[..<count]))).get()) }
        }
    }

    /// The checksum is renewed after each mutation, so that the decoder sees the damage.
    func test_decode_mutatedPayload_isRefusedOrGivesAValueThatCanBeWritten() throws {
        var random = SeededGenerator(seed: 1)
        let generated = (0..<60).map { _ in Array(DumpPayload.encode(random.value(countMax: 4)).dropLast(10)) }
        let bodies = Samples.all.map { bytes($0.body) } + generated.filter { $0.count < 400 }
        var accepted = 0
        for round in 0..<30_000 {
            var body = bodies[random.below(bodies.count)]
            for _ in 0...random.below(3) { mutate(&body, using: &random) }
            guard case .success(let value) = decode(sealed(body, version: round % 8 == 0 ? 80 : 14)) else { continue }
            let written = DumpPayload.encode(value)
            XCTAssertEqual(DumpPayload.encode(try decode(written).get()), written, "round \(round)")
            accepted += 1
        }
        XCTAssertGreaterThan(accepted, 1_000)
    }

    private func mutate(_ body: inout [UInt8], using random: inout SeededGenerator) {
        let lengths = [
            "00", "ff", "fe", "7f", "80ffffffff", "817fffffffffffffff", "81ffffffffffffffff", "c3", "f4ffffffffffffff7f",
        ]
        let index = random.below(body.count)
        switch random.below(5) {
        case 0: body[index] ^= 1 << random.below(8)
        case 1: body[index] &+= random.below(2) == 0 ? 1 : 255
        case 2: body.replaceSubrange(index...index, with: bytes(lengths[random.below(lengths.count)]))
        case 3: body.insert(contentsOf: body[random.below(body.count)...].prefix(random.below(20)), at: index)
        default: if body.count > 1 { body.remove(at: index) }
        }
    }
}
