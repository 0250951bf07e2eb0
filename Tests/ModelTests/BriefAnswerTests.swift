import XCTest

@testable import TorcBase
@testable import TorcModel

final class BriefAnswerTests: XCTestCase {
    /// Every kind, no two alike. Beside the least numbers is what stands for "nothing".
    private static let answers: [WriteAnswer] = {
        let version = Version(epoch: 2, sequence: 3)
        let time = Timestamp(milliseconds: 4)
        let presents: [Present] = [
            .nothing, .replaced(version), .entry(Entry(value: [1, 2], version: version, timestamp: time, expiry: nil)),
            .entry(Entry(value: [], version: version, timestamp: time, expiry: time)),
        ]
        let numbers: [Int64] = [.min, .min + 1, .min + 2, -1, 0, 1, 256, .max - 1, .max]
        let values: [[UInt8]?] = [nil, [], [0], [1, 2, 3]]
        let texts = [
            "", "+OK\r\n", "+OK\r", ":0\r\n", ":1\r\n", ":01\r\n", ":-1\r\n", ":\r\n", ":1\n\n", ":1x\r\n",
            ":999999999999999999\r\n",
            ":9223372036854775807\r\n", ":99999999999999999999\r\n", "$1\r\n1\r\n",
        ]
        let one = texts.map { Array($0.utf8).withUnsafeBytes { ReplyPiece.bytes(of: $0) } }
        let replies: [[UInt8]?] = [nil, [], one[3] + one[4], Array(one[3].dropLast())] + one
        let single: [WriteAnswer] =
            [.written()] + numbers.map { .written(number: $0) } + values.map { .written(.value($0)) }
            + presents.map { .written(.old($0)) } + presents.map { .conflict($0) } + OperationFault.allCases.map { .refused($0) }
        return replies.map { .written(.reply($0)) } + single + single.enumerated().map { .aborted(at: UInt32($0), $1) }
            + [.batch([]), .batch([.written()]), .batch(single)]
    }()

    private func bytes(_ word: some WireFormat) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(word)
        return writer.bytes
    }

    func test_anyAnswer_comesBack_andOnlyItself() {
        for (index, answer) in Self.answers.enumerated() {
            let brief = BriefAnswer(answer)
            XCTAssertEqual(brief.answer, answer)
            XCTAssertEqual(brief.isNothing, answer == .written(), "\(answer)")
            for (other, another) in Self.answers.enumerated() {
                XCTAssertEqual(brief == BriefAnswer(another), index == other, "\(answer) and \(another)")
            }
        }
        XCTAssertEqual(BriefAnswer().answer, .written())
    }

    /// So a slot remembers it without an object.
    func test_plain_isAllOfIt() {
        var count = 0
        for answer in Self.answers {
            guard let plain = BriefAnswer(answer).plain else { continue }
            count += 1
            XCTAssertEqual(BriefAnswer(plain: plain).answer, answer)
        }
        XCTAssertEqual(count, 9, "nothing, and the numbers but for the least")
    }

    /// Other nodes and the disk know `WriteAnswer` alone.
    func test_onTheWire_itIsTheAnswer_andIsRefusedWhenCut() throws {
        for answer in Self.answers {
            let written = bytes(BriefAnswer(answer))
            XCTAssertEqual(written, bytes(answer), "\(answer)")
            var reader = ByteReader(written + [0xFF])
            let read: BriefAnswer = try reader.read()
            XCTAssertEqual(read.answer, answer)
            XCTAssertEqual(reader.remaining, 1, "\(answer)")
            for count in 0..<written.count {
                var cut = ByteReader(written, in: 0..<count)
                XCTAssertThrowsError(try BriefAnswer(from: &cut), "\(answer), \(count) of \(written.count) bytes")
            }
        }
    }
}
