import TorcAdmin
import TorcRequests
import TorcTestShards
import XCTest

@testable import TorcBase
@testable import TorcModel
@testable import TorcWire

final class PeerMessageTests: XCTestCase {
    private func samples() throws -> [PeerMessage] {
        let slot = try XCTUnwrap(Slot(77))
        let member = Member(node: try XCTUnwrap(NodeID("server1")), disk: DiskID(rawValue: 9))
        let version = Version(epoch: 3, sequence: 4)
        let configuration = Configuration(epoch: 4, members: [member], base: version)
        var probe = HealthProbe(life: 2, sentAt: Instant(microseconds: 3))
        (probe.queued, probe.work, probe.isDiskStuck, probe.isPadded) = (.milliseconds(4), .milliseconds(5), true, true)
        probe.echo = HealthProbe.Echo(sentAt: Instant(microseconds: 6), excused: .milliseconds(7))
        probe.complaints = [HealthProbe.Complaint(node: member.node, life: 8)]
        let item = SlotEpoch(slot: slot, epoch: 3)
        let ballot = Ballot(round: 2, proposer: member)
        let request = RequestID(origin: 1, number: 2)
        let time = Timestamp(milliseconds: 5)
        let set = LogEntry(
            version: version, request: request, timestamp: time, key: [1, 2],
            change: .set(value: [3], expiry: time))
        let lost = LogEntry(
            version: version, request: request, timestamp: time, key: [1], change: .nothing,
            answer: .conflict(.replaced(version)))
        let entry = Entry(value: [1, 2, 3], version: version, timestamp: time, expiry: nil)
        let remembered = RememberedRequest(
            request: request, version: version, timestamp: time, answer: BriefAnswer(.written(number: 5)))
        let news = ShardConfiguration(shard: slot.shard, configuration: configuration)
        let supplies: [Supply.Content] = [
            .log(previous: version, entries: [set, lost], commit: version, digest: 5), .copyNeeded, .refused, .later,
            .log(previous: version, entries: [], commit: version, digest: nil),
            .equalSlots(EqualSlots(equalCount: 3, comparedCount: 7, applied: version)), .differs(through: nil),
            .differs(through: [1]),
            .difference(
                Difference(
                    entries: [KeyedEntry(key: [1], entry: entry)], lacking: [0, 7], through: [1], applied: version, tail: nil)),
            .difference(
                Difference(
                    entries: [], lacking: nil, through: nil, applied: version,
                    tail: CopyTail(requests: [remembered], forgotten: version, unmarked: .zero))),
            .chunk(
                entries: EntryRun([KeyedEntry(key: [1], entry: entry), KeyedEntry(key: [2, 3], entry: entry)]),
                through: [1], applied: version,
                tail: CopyTail(
                    requests: [remembered], forgotten: version,
                    unmarked: UnmarkedRequests(clients: .zero, coordinators: version))),
            .chunk(entries: EntryRun(), through: nil, applied: version, tail: nil),
        ]
        let wants: [Fetch.Want] = [
            .log(heldEpoch: 1, position: version), .copy(after: nil), .copy(after: [9]),
            .equalSlots(from: slot, digests: [0, 9]), .compare(KeyRange(after: nil, through: [1]), digest: 9),
            .compare(KeyRange(after: [1], through: nil), digest: 0),
            .difference(KeyRange(after: [], through: nil), names: [EntryName(high: 1, low: 2)]),
        ]
        let results: [ForwardedResponse.Result] = [
            .outcome(.found(entry)), .outcome(.notFound), .outcome(.written(version: version, timestamp: time)),
            .outcome(.conflict(.entry(entry))),
            .outcome(.batch(version: version, timestamp: time, [.written(), .conflict(.nothing)])),
            .outcome(.aborted(at: 3, .refused(.overflow))), .outcome(.refused(.overflow)), .outcome(.busy("b")),
            .outcome(.full("f")),
            .outcome(.unavailable("u")), .redirect(configuration), .again,
        ]
        let operations: [TorcRequests.Operation] = [
            .get, .set(value: [1], ttlMilliseconds: 7), .set(value: [], ttlMilliseconds: nil), .delete, .add(-1),
            .append([1]), .compareAndSet(expect: .value([1]), value: [2]),
        ]
        let status = NodeStatus(
            targets: 1, holds: 2, leads: 3, keys: 4, keysLed: 2, bytes: 5, waiting: [.init(what: "w", waitingFor: "f")])
        var messages: [PeerMessage] = [
            .keepAlive, .configurationDigest(3), .configurations([news]),
            .append([Append(shard: slot.shard, epoch: 3, previous: version, entry: set, commit: version, stable: version)]),
            .memberState(MemberState(shard: slot.shard, epoch: 3, isComplete: true, isSealed: false, position: version)),
            .foundingPlan(FoundingPlan(founder: member, records: [], replicas: 3, targetsDigest: 7)),
            .cache(.usage([PoolUsage(database: nil), PoolUsage(database: 0)])), .cache(.accessRequest([slot])),
            .cache(.accesses([KeyAccess(slot: slot, part: 3, record: 1 << 40)])),
            .health(HealthProbe(life: 1, sentAt: .zero)), .health(probe),
            .excuses([ShardSize(shard: ShardID(7)!, bytes: 1 << 40)]),
            .stopping, .loading(true), .loading(false), .shortage(nil), .shortage(.disk), .shortage(.memory),
            .addressReport(AddressReport(address: NodeAddress(host: "web3", port: 8081), problem: "nobody answers")),
            .acknowledge([ShardPosition(shard: slot.shard, epoch: 3, position: version)]),
            .settled([ShardPosition(shard: slot.shard, epoch: 3, position: version)]),
            .gateway(.records([])), .gateway(.arrived([member.node])), .gateway(.departed(member.node)),
            .confirmRequest(round: 4), .leaseRequest(round: 6), .confirmation(round: 5), .poll(suspect: member),
            .pollAnswer(suspect: member, heard: true), .awaited([slot.shard]),
            .prepare(Prepare(shard: slot.shard, epoch: 3, ballot: ballot)),
            .promise(
                Promise(
                    shard: slot.shard, epoch: 3, ballot: ballot, position: version,
                    accepted: Acceptance(ballot: ballot, value: configuration))),
            .accept(Accept(shard: slot.shard, epoch: 3, ballot: ballot, value: configuration, holder: member)),
            .accepted(Accepted(shard: slot.shard, epoch: 3, ballot: ballot)),
            .rejected(Rejection(shard: slot.shard, epoch: 3, ballot: ballot, promised: ballot)), .learn(news),

            .vouch(Vouch(shard: slot.shard, epoch: 3, position: version, digest: 1)),
            .verdict(Vouch(shard: slot.shard, epoch: 3, position: version, digest: 2)),
            .doubt(slot.shard), .mend(SlotEpoch(slot: slot, epoch: 3)),
            .dropQuery(DropQuery(item, copy: nil)),
            .dropQuery(DropQuery(item, copy: Vouch(shard: slot.shard, epoch: 3, position: version, digest: 1))),
            .feed(.followed(milliseconds: 900_000)), .feed(.holdCuts),
            .feed(.bookmark(FeedBookmark(of: 7, at: [FeedPosition(in: .init(shard: slot.shard, shape: 2), at: version)]))),
            .cuts(latest: 9, [Cut(number: 8, slotsDone: 256)]),
            .dropGranted(item), .dropDelayed(DropDelay(item, .incomplete, nodes: [member.node])), .farewell, .farewellHeard,
            .channels(.interest(Topic(.pattern, [42]), subscribers: 3)), .channels(.publication(Topic(.shard, [1]), [2])),
            .channels(.publishesAfterCommits(true)), .channels(.mark(5)), .channels(.heard(5)), .waiter(.leave(1)),
            .waiter(.wake(2)), .withdraw([3, 1 << 40]), .withdrawalQuery, .withdrawalsSent,
            .resentWrites(
                ResentWrites(
                    lane: Lane(ofToken: 7 << 48),
                    writes: [nil, Slot(key: [1])].map { .init(number: 4, id: RequestID(origin: 5, number: 6), slot: $0) })),
            .sentAt(Instant(microseconds: 1 << 50)),
            .waiter(.wait(.init(3, in: Slot(key: [1]), since: .zero, [Wait.Line(name: [1], purpose: [2])], toTry: .inquiry()))),
            .waiter(.hasWaiters), .waiter(.rollCall(configuration)), .waiter(.registered(configuration.shard, 7)),
            .repairQuery(number: 4),
            .repairReport(
                number: 4,
                RepairReport(
                    digest: 2,
                    copies: [
                        SlotCopy(item, .differs, .old, position: version, floor: .zero, keys: 3, digest: 4),
                        SlotCopy(item, .majorityLost, .complete, position: version, floor: version, keys: 0, digest: 0),
                    ])),
            .repair([
                RepairOrder(item, .goOn), RepairOrder(item, .beginAnew, source: member, position: version),
                RepairOrder(item, .take, source: member),
            ]),
            .disk(.question(life: 5)), .disk(.answer(nil)), .disk(.answer(Testimony(life: 5, position: 6))),
            .disk(.progress(Testimony(life: 5, position: 7))), .disk(.stays(against: 8)),
            .disk(.rival(NodeStart(life: 8, takesPart: true), address: NodeAddress(host: "h", port: 9))),
            .statusRequest(number: 1), .statusReport(number: 1, status),
            .statusReport(
                number: 1,
                NodeStatus(
                    targets: 1, holds: 2, leads: 3, keys: 4, keysLed: 5, bytes: 6, waiting: [],
                    notes: StatusNotes(figures: [.init(name: "n", value: -1)], warnings: ["w"], version: "1.2"))),
            .question(number: 1, .sizes([slot])), .question(number: 1, .copy(key: [1, 2])), .question(number: 1, .leave),
            .question(number: 1, .mayLeave(member.node)),
            .question(number: 1, .command(CommandQuestion(RESPCommand([[1], [2, 3]]), .three, isDryRun: true))),
            .answer(number: 1, .rows([ReplyRow([1, -2], bytes: [3]), ReplyRow()])),
            .question(
                number: 1,
                .departed(
                    DepartureProof(member: member, groups: [.init(members: [member.node], slots: [slot], isCompared: true)]))),
            .question(number: 1, .stay), .answer(number: 1, .done("d")), .answer(number: 1, .refused("r")),
            .answer(number: 1, .sizes([SlotSize(slot: slot, keys: 2, bytes: 3)], transferRate: 4)),
            .answer(number: 1, .copy(KeyCopy(version: nil, waiting: nil))),
            .answer(number: 1, .copy(KeyCopy(version: version, waiting: .init(what: "w", waitingFor: "f")))),
            .users(.changed(RingUsers([1], after: nil))), .users(.known(RingUsers([], after: nil))), .users(.number(3)),
            .settings(RingSettings(number: 3, replicas: 5)), .clockQuestion(number: 7),
            .clock(ClockWord(asked: 7, wall: Timestamp(milliseconds: 8), ring: nil)),
            .clock(ClockWord(asked: 0, wall: Timestamp(milliseconds: 8), ring: Timestamp(milliseconds: 9))),
        ]
        messages += supplies.map { .supply(Supply(shard: slot.shard, epoch: 3, number: 8, content: $0)) }
        messages += wants.map { .fetch(Fetch(shard: slot.shard, epoch: 3, number: 8, want: $0)) }
        messages += results.map { .response(ForwardedResponse(number: 6, result: $0)) }
        for operation in operations {
            let forwarded = ForwardedRequest(
                number: 6, request: request, slot: slot, epoch: 3, firstEpoch: 2, isResend: true, consistency: .all,
                key: [1], operation: operation)
            messages.append(.request(forwarded))
        }
        var requests = RequestRun(origin: 9)
        [UInt8](0..<9).withUnsafeBytes { bytes in
            let (key, value) = (UnsafeRawBufferPointer(rebasing: bytes[..<4]), UnsafeRawBufferPointer(rebasing: bytes[4...]))
            for kind in [RequestView.Kind.get, .set(value)] {
                let view = RequestView(kind, slot: slot, key: key, consistency: .all)
                _ = requests.append(view, RequestRun.Address(number: 6, epoch: 3))
            }
        }
        var responses = ResponseRun()
        EntryRun([KeyedEntry(key: [1], entry: entry)]).forEach { responses.append(.value($0), to: 6) }
        responses.append(.value(nil), to: 7)
        responses.append(.written(version, Timestamp(milliseconds: 8)), to: 8)
        responses.append(version, Timestamp(milliseconds: 8), sum: -9, to: 9)
        messages += [.requests(requests), .requests(RequestRun(origin: 1)), .responses(responses), .responses(ResponseRun())]
        var provisional = ProvisionalResponses(
            through: ShardPosition(shard: ShardID(startingAt: slot), epoch: 3, position: version))
        (provisional.run, provisional.others) = (responses, [ForwardedResponse(number: 10, result: .outcome(.notFound))])
        messages.append(.provisional(provisional))
        return messages
    }

    private func encode(_ message: PeerMessage) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(message)
        return writer.bytes
    }

    func test_message_throughItsForm_isTheSame() throws {
        for message in try samples() {
            var reader = ByteReader(encode(message))
            let decoded: PeerMessage = try reader.read()
            XCTAssertEqual(decoded, message)
            XCTAssertTrue(reader.isAtEnd)
        }
    }

    func test_message_cutShort_isRefused() throws {
        for message in try samples() {
            let bytes = encode(message)
            for length in 0..<bytes.count {
                var reader = ByteReader(Array(bytes[..<length]))
                XCTAssertThrowsError(try PeerMessage(from: &reader), "\(message) cut to \(length)")
            }
        }
    }

    func test_message_withAnyByteChanged_neverTraps() throws {
        var decoded = 0
        for message in try samples() {
            let bytes = encode(message)
            for index in bytes.indices {
                for value: UInt8 in [0, 1, 0x7F, 0x80, 0xFF] {
                    var mutated = bytes
                    mutated[index] = value
                    var reader = ByteReader(mutated)
                    if (try? PeerMessage(from: &reader)) != nil { decoded += 1 }
                }
            }
        }
        XCTAssertGreaterThan(decoded, 0)
    }
}
