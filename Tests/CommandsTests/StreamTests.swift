import TorcModel
import XCTest

@testable import TorcCommands

/// What comparing with redis-server (Tests/Clients/test_streams.py) cannot show: clocks, waiting, events, pages.
final class StreamTests: XCTestCase {
    private let slot = OneSlot()

    private func fill(_ count: Int, value: String = "v") {
        for id in 1...count { slot.run("XADD s \(id) f \(value)") }
        slot.run("XGROUP CREATE s g 0")
    }

    private var changed: Int {
        var count = 0
        slot.context.draft.forEachChanged { _ in count += 1 }
        return count
    }

    func test_add_whileTheClockStandsOrGoesBack_givesRisingIDs() {
        for (time, id): (UInt64, String) in [(5, "5-0"), (5, "5-1"), (3, "5-2"), (6, "6-0")] {
            slot.now = Timestamp(milliseconds: time)
            XCTAssertEqual(slot.run("XADD s * f v"), "$3 \(id)")
        }
        slot.run("XSETID s 6-\(UInt64.max) ENTRIESADDED \(Int.max)")
        XCTAssertEqual(slot.run("XADD s * f v"), "$3 7-0")
    }

    func test_claim_goesByTheTimeSinceTheLastDelivery_whichIsNeverNegative() {
        fill(1)
        slot.now = Timestamp(milliseconds: 1_000)
        slot.run("XREADGROUP GROUP g a STREAMS s >")
        slot.now = Timestamp(milliseconds: 1_050)
        XCTAssertEqual(slot.run("XINFO CONSUMERS s g"), "*1 *8 $4 name $1 a $7 pending :1 $4 idle :50 $8 inactive :50")
        XCTAssertEqual(slot.run("XCLAIM s g b 51 1 JUSTID"), "*0")
        XCTAssertEqual(slot.run("XCLAIM s g b 50 1 JUSTID IDLE 7"), "*1 $3 1-0")
        XCTAssertEqual(slot.run("XPENDING s g - + 1"), "*1 *4 $3 1-0 $1 b :7 :1")
        slot.now = Timestamp(milliseconds: 900)
        XCTAssertEqual(slot.run("XPENDING s g - + 1"), "*1 *4 $3 1-0 $1 b :0 :1")
    }

    func test_trim_approximately_removesWholeBlocks_smallerOnesOfLongMessages() {
        fill(450)
        for (options, removed) in [
            ("MAXLEN ~ 351", 0), ("MAXLEN ~ 0 LIMIT 199", 100), ("MAXLEN 340", 10), ("MINID ~ 350", 190), ("MAXLEN ~ 0", 150),
        ] {
            XCTAssertEqual(slot.run("XTRIM s \(options)"), ":\(removed)", options)
        }
        slot.entries = [:]
        fill(5, value: String(repeating: "v", count: 5_000))
        XCTAssertEqual(slot.run("XTRIM s MAXLEN ~ 2"), ":3")
    }

    func test_read_thatWaits_namesTheIDThatWasLast() throws {
        fill(2)
        XCTAssertEqual(slot.run("XREAD BLOCK 9 STREAMS s t $ $"), "*-1", "in a transaction")
        slot.context.attempt = .first
        XCTAssertEqual(slot.run("XREAD BLOCK 9 STREAMS s t $ $"), "")
        let wait = try XCTUnwrap(slot.context.wait)
        XCTAssertEqual(wait.milliseconds, 9)
        XCTAssertEqual(wait.lines.map { $0.purpose[...].text }, ["2-0", "0-0"])
        let again = (0..<wait.command.count).map { wait.command.slice($0).text }.joined(separator: " ")
        slot.context.attempt = .again
        slot.run("PFADD t")
        XCTAssertEqual(slot.run(again), "", "another type counts as none")
        slot.run("XADD s 3 f v")
        XCTAssertEqual(slot.run(again), "*1 *2 $1 s *1 *2 $3 3-0 *2 $1 f $1 v")
        XCTAssertNil(slot.context.wait)
    }

    func test_readGroup_waitsBehindOthers_andEndsWithItsGroupOrStream() {
        fill(1)
        let read = "XREADGROUP GROUP g a BLOCK 0 STREAMS s >"
        (slot.context.attempt, slot.context.waiters) = (.first, { _ in 1 })
        XCTAssertEqual(slot.run(read), "")
        XCTAssertEqual(changed, 1, "the consumer is created")
        XCTAssertEqual(slot.run(read), "")
        XCTAssertEqual(changed, 0)
        slot.context.attempt = .again
        XCTAssertTrue(slot.run(read).contains("1-0"))
        slot.run("XGROUP DESTROY s g")
        XCTAssertTrue(slot.run(read).hasPrefix("-NOGROUP No such key"))
        slot.entries = [:]
        XCTAssertTrue(slot.run(read).hasPrefix("-NOGROUP No such key"))
    }

    func test_readGroup_ofOneKeyManyTimes_waitsInOneLine_withinBounds() {
        let group = String(repeating: "g", count: 200_000)
        func read(_ count: Int) -> String {
            slot.run(
                "XREADGROUP GROUP \(group) a BLOCK 0 STREAMS" + String(repeating: " s", count: count)
                    + String(repeating: " >", count: count))
        }
        slot.run("XGROUP CREATE s \(group) 0 MKSTREAM")
        slot.context.attempt = .first
        XCTAssertEqual(read(3), "")
        XCTAssertEqual(slot.context.wait?.lines.count, 1)
        XCTAssertEqual(read(90), "-ERR \(OperationFault.procedureTooLarge.message)")
    }

    func test_range_inPieces_isTheWhole() {
        fill(200)
        for line in ["XRANGE s 5 190", "XREVRANGE s 190 - COUNT 150", "XREAD STREAMS s 7"] {
            let words = line.utf8.split(separator: 0x20).map(Array.init)
            var (pieces, done) = ([[UInt8]](), Int?.some(0))
            while let before = done {
                slot.context.pieces = Pieces()
                (slot.context.pieces.bytesMax, slot.context.pieces.done) = (500, before)
                pieces.append(Array(slot.run(words).dropFirst(before == 0 ? 0 : slot.context.pieces.start)))
                done = slot.context.pieces.rest?.done
            }
            slot.context.pieces = Pieces()
            XCTAssertGreaterThan(pieces.count, 5)
            XCTAssertEqual(Array(pieces.joined()), slot.run(words), line)
        }
    }

    func test_manyPending_stepsTouchFewPages_andNothingIsLeftOfAGroup() throws {
        fill(3_000)
        for turn in 0..<29 { slot.run("XREADGROUP GROUP g c\(turn % 3) COUNT 100 STREAMS s >") }
        for line in [
            "XACK s g 1500", "XCLAIM s g c1 0 700", "XREADGROUP GROUP g c0 COUNT 1 STREAMS s >",
            "XAUTOCLAIM s g c0 0 2000 COUNT 1",
        ] {
            slot.run(line)
            XCTAssertTrue((2...16).contains(changed), "\(line): \(changed)")
        }
        XCTAssertEqual(slot.run("XGROUP DELCONSUMER s g c2"), ":899")
        XCTAssertEqual(slot.run("XPENDING s g"), "*4 :2001 $3 1-0 $6 2901-0 *2 *2 $2 c0 $4 1001 *2 $2 c1 $4 1000")
        slot.run("XGROUP DESTROY s g")
        try slot.write { context in
            let stream = try XCTUnwrap(
                Array("s".utf8).withUnsafeBytes { try TorcCommands.Stream(at: context.key($0), in: context) })
            XCTAssertEqual(try [stream.count, stream.names.count, stream.pending.count, stream.owned.count], [3_000, 0, 0, 0])
        }
    }

    func test_commands_noteTheirEvents_andThoseWithoutOneChangeNothing() {
        let cases = [
            ("XADD s 1 f v", "new xadd"), ("XADD s MAXLEN 1 2 f v", "xadd xtrim"), ("XGROUP CREATE s g 0", "xgroup-create"),
            ("XREADGROUP GROUP g a STREAMS s >", "xgroup-createconsumer"), ("XINFO STREAM s FULL", ""),
            ("XPENDING s g - + 1 a", ""),
            ("XGROUP SETID s g 0", "xgroup-setid"), ("XGROUP DELCONSUMER s g a", "xgroup-delconsumer"), ("XDEL s 1", ""),
            ("XDEL s 2", "xdel"),
            ("XGROUP DESTROY s g", "xgroup-destroy"), ("XSETID s 9", "xsetid"), ("PFADD h a", "new pfadd"), ("PFADD h a", ""),
            ("PFCOUNT h", ""),
            ("PFMERGE h", "pfadd"), ("BITFIELD b SET u8 0 1", "new setbit"), ("BITFIELD b SET u8 0 1", ""),
            ("BITOP NOT s b", "set"),
            ("BITOP OR s none", "del"), ("GEOADD p 1 1 a", "new zadd"), ("GEORADIUS p 1 1 1 km STORE q", "new georadiusstore"),
            ("SORT p ALPHA STORE q", "sortstore"), ("SORT none STORE q", "del"),
        ]
        for (line, events) in cases {
            XCTAssertFalse(slot.run(line).hasPrefix("-"), line)
            XCTAssertEqual(slot.context.draft.events?.map(\.kind.rawValue).joined(separator: " "), events, line)
            XCTAssertEqual(changed == 0, events.isEmpty, line)
        }
    }
}
