import TorcModel
import XCTest

@testable import TorcCommands

/// HyperLogLog, places, bit fields, LCS and SORT at their edges. Their usual replies are compared with those of redis-server.
final class ComputingTests: XCTestCase {
    private let slot = OneSlot()

    private func set(_ key: String, to value: [UInt8]) throws {
        try slot.write { c in c.draft.put(.plain(value), expiry: nil, at: try Array(key.utf8).withUnsafeBytes { try c.key($0) }) }
    }

    func test_hyperLogLog_withRunsThatDoNotFit_isRefused() throws {
        let header: [UInt8] = Array("HYLL".utf8) + [1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x80]
        for runs: [UInt8] in [[], [0x7F], [0x7F, 0xFE], [0x7F, 0xFE, 0x83], [0x7F, 0xFF, 0x80]] {
            try set("h", to: header + runs)
            for line in ["PFCOUNT h", "PFMERGE i h"] { XCTAssertTrue(slot.run(line).hasPrefix("-INVALIDOBJ"), "\(runs)") }
            XCTAssertEqual(slot.run("PFADD h a") == ":1", runs.count > 1)
        }
        try set("h", to: header.dropLast())
        XCTAssertTrue(slot.run("PFADD h a").hasPrefix("-WRONGTYPE Key"))
        try set("h", to: Array("HYLL\0".utf8) + [UInt8](repeating: 0xFF, count: 12_299))
        XCTAssertEqual(slot.run("PFCOUNT h"), ":\(Int.max)")
    }

    func test_extremeNumbers_inEveryPlace_areAnswered() {
        let numbers = ["0", "-1", "\(Int.max)", "\(Int.min)", "\(UInt64.max)", "inf", "-inf", "1e308", "180", "85.05112878"]
        let lines = [
            "ZADD p ? a", "GEOADD p ? ! b", "GEOPOS p a b", "GEOHASH p a b", "GEODIST p a b",
            "GEORADIUSBYMEMBER p a ! km WITHHASH",
            "GEOSEARCH p FROMMEMBER b BYBOX ? ! mi", "SORT p ALPHA LIMIT ? !", "SORT p BY x DESC LIMIT ? !",
            "BITFIELD b GET i? #!",
            "BITFIELD b OVERFLOW SAT SET i64 0 ? INCRBY i64 0 ! INCRBY u63 0 !", "XADD s 1 f v", "XADD s ?-! f v",
            "XSETID s ? ENTRIESADDED !",
            "XGROUP CREATE s g 0 ENTRIESREAD ?", "XREADGROUP GROUP g a COUNT ? BLOCK ! STREAMS s >",
            "XCLAIM s g a 0 1 IDLE ? RETRYCOUNT !",
            "XAUTOCLAIM s g b ? - COUNT !", "XPENDING s g (? + !", "XREVRANGE s (? - COUNT !", "XREAD COUNT ! STREAMS s ?",
            "XINFO STREAM s FULL COUNT ?", "XTRIM s MAXLEN ~ ? LIMIT !",
        ]
        for first in numbers {
            for second in numbers {
                slot.entries = [:]
                for line in lines {
                    let reply = slot.run(line.map { $0 == "?" ? first : $0 == "!" ? second : String($0) }.joined())
                    XCTAssertFalse(reply.isEmpty || reply.contains("damaged"), "\(line) with \(first), \(second)")
                }
            }
        }
    }

    func test_longComputations_endWhenTheirTimeIsUp() throws {
        try set("t", to: [UInt8](repeating: 1, count: 5_000))
        slot.run("RPUSH l " + (0..<900).map { "\($0 * 7_919 % 900)" }.joined(separator: " "))
        slot.context.isLate = { true }
        for line in ["LCS t t", "SORT l LIMIT 0 1", "BITOP OR u" + String(repeating: " t", count: 100)] {
            XCTAssertEqual(slot.run(line), "-ERR \(OperationFault.procedureTooSlow.message)")
        }
        try set("t", to: [UInt8](repeating: 1, count: 40_000))
        XCTAssertTrue(slot.run("LCS t t").hasPrefix("-ERR Insufficient memory"))
    }
}
