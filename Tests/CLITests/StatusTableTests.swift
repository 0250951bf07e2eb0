import TorcClient
import XCTest

@testable import torc

final class StatusTableTests: XCTestCase {
    func test_lines_ofARing_areAlignedAndSayWhatWaits() throws {
        let json = #"""
            {"ring":{"id":"r1","replicas":3},"nodes":[
            {"id":"server1","addr":"127.0.0.1:8081","zone":"","status":"active","liveness":"alive",
             "targets":16384,"holds":16384,"keys":1200,"bytes":90000},
            {"id":"s2","addr":"[::1]:8082","zone":"east","status":"active","liveness":"suspect"}],
            "waiting":[{"node":"s2","what":"copy of 12 slots","waiting_for":"server1 to answer"}]}
            """#
        let status = try XCTUnwrap(TorcStatus(json: Array(json.utf8)))
        XCTAssertEqual(
            StatusTable.lines(of: status),
            [
                "ring: id r1, replicas 3",
                "NODE     ADDRESS         ZONE  STATUS  LIVENESS  TARGETS  HOLDS  KEYS  BYTES  REQ/S  P99  VERSION  COMMIT",
                "server1  127.0.0.1:8081  -     active  alive       16384  16384  1200  90000      ?    -        ?       ?",
                "s2       [::1]:8082      east  active  suspect         ?      ?     ?      ?      ?    -        ?       ?",
                "s2: copy of 12 slots: waiting for server1 to answer",
            ])
    }

    func test_lines_whereNodesSayTheirLoad_showItBehindTheRest() throws {
        let json = #"""
            {"nodes":[
            {"id":"a","addr":"h:1","status":"active","liveness":"alive","targets":1,"holds":1,"keys":1,"bytes":1,
             "version":"1.2","commit":"1a2b3c4","requests_per_second":12000,"p50_us":80,"p99_us":254},
            {"id":"b","addr":"h:2","status":"active","liveness":"alive","targets":1,"holds":1,"keys":1,"bytes":1,
             "version":"1.2","requests_per_second":0,"p50_us":null,"p99_us":null},
            {"id":"c","addr":"h:3","status":"active","liveness":"dead","targets":1,"version":null}]}
            """#
        let status = try XCTUnwrap(TorcStatus(json: Array(json.utf8)))
        XCTAssertEqual(
            StatusTable.lines(of: status).prefix(4),
            [
                "NODE  ADDRESS  ZONE  STATUS  LIVENESS  TARGETS  HOLDS  KEYS  BYTES  REQ/S     P99  VERSION   COMMIT",
                "a     h:1      -     active  alive           1      1     1      1  12000  0.25ms      1.2  1a2b3c4",
                "b     h:2      -     active  alive           1      1     1      1      0       -      1.2        ?",
                "c     h:3      -     active  dead            1      ?     ?      ?      ?       -        ?        ?",
            ])
    }

    func test_lines_showTimesWithTwoDigitsThatCount() throws {
        for (time, text) in [
            (7, "0.01ms"), (994, "0.99ms"), (995, "1.0ms"), (9_949, "9.9ms"), (9_950, "10ms"), (1_234_567, "1235ms"),
        ] {
            let json = #"{"nodes":[{"id":"a","addr":"h:1","version":"1","p99_us":\#(time)}]}"#
            let status = try XCTUnwrap(TorcStatus(json: Array(json.utf8)))
            XCTAssertTrue(StatusTable.lines(of: status)[1].contains(" \(text) "), "\(StatusTable.lines(of: status))")
        }
    }

    func test_lines_ofMuchThatWaits_areASum_andAllOnRequest() throws {
        let waiting = (0..<20).map {
            #"{"node":"s\#($0 % 2)","what":"\#($0 < 15 ? "growth" : "copy") of 3 slots (1, 2, 3)","waiting_for":"s\#($0 % 3)"}"#
        }
        let status = try XCTUnwrap(
            TorcStatus(json: Array("{\"nodes\":[],\"waiting\":[\(waiting.joined(separator: ","))]}".utf8)))
        XCTAssertEqual(
            StatusTable.lines(of: status).suffix(3),
            [
                "s0, s1: growth of 45 slots: waiting for s0, and 2 more reasons",
                "s1, s0: copy of 15 slots: waiting for s0, and 2 more reasons",
                "STATUS -details shows each with its reason",
            ])
        XCTAssertEqual(StatusTable.lines(of: status, showsDetails: true).filter { $0.contains("slots (1, 2, 3)") }.count, 20)
    }

    func test_warnings_areShown() throws {
        let json = #"{"nodes":[],"warnings":[{"node":"a","warning":"its clock is an hour ahead"}]}"#
        let status = try XCTUnwrap(TorcStatus(json: Array(json.utf8)))
        XCTAssertTrue(StatusTable.lines(of: status).contains("warning: a: its clock is an hour ahead"))
    }

    func test_lines_withAWarningOfAHeldSlot_doNotSayThatNothingWaits() throws {
        let json =
            #"{"nodes":[],"warnings":[{"node":"a","warning":"2 requests from b wait in slot 7 for a cross-slot transaction"}]}"#
        let status = try XCTUnwrap(TorcStatus(json: Array(json.utf8)))
        XCTAssertFalse(StatusTable.lines(of: status).contains("nothing waits"))
    }

    func test_lines_ofAnEmptyRing_sayThatNothingWaits() throws {
        let status = try XCTUnwrap(TorcStatus(json: Array(#"{"nodes":[]}"#.utf8)))
        XCTAssertEqual(StatusTable.lines(of: status).last, "nothing waits")
    }
}
