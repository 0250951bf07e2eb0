import TorcBase
import TorcCluster
import TorcModel
import TorcUV
import TorcWire
import XCTest

@testable import TorcConnections
@testable import TorcServer

/// What bounds the queue of a peer that takes nothing.
final class LinksTests: XCTestCase {
    private var loop: Loop!
    private var listener: Listener!
    private var owner: TestLinksOwner!
    private var links: Links!
    private var peer: TestClient!
    private static let peerID = TestLinksOwner.id("peer")

    /// A peer that has introduced itself, and what is sent to it from then on it does not read.
    override func setUpWithError() throws {
        Signal.ignoreBrokenPipe()
        loop = try Loop()
        owner = TestLinksOwner()
        links = Links(loop: loop, book: AddressBook(loop), trust: Trust(), owner: owner)
        listener = try Listener(loop, on: try XCTUnwrap(SocketAddress(ip: "127.0.0.1", port: 0)))
        listener.onConnection = { [unowned self] stream in links.accept(stream, firstBytes: [], secret: .plain) }
        loop.onTurnEnd = { [unowned self] in links.flush() }
        peer = try connect(as: TestLinksOwner.record("peer"))
        peer.reads = false
        run { [unowned self] in links.isOpen(to: Self.peerID) }
    }

    private func connect(as record: RingRecord, ring: RingID? = nil) throws -> TestClient {
        let client = try TestClient(connectedTo: listener.address)
        let hello = Hello(ring: ring, replicas: 3, record: record, dialled: nil, start: NodeStart(life: 1, takesPart: true))
        var body = ByteWriter()
        body.write(hello)
        var writer = ByteWriter()
        writer.write(Hello.magic)
        writer.write(body.bytes)
        client.send(writer.bytes)
        client.pump()
        return client
    }

    override func tearDown() {
        links.close()
        listener.close()
        peer.close()
        loop.close()
        loop = nil
    }

    private func run(file: StaticString = #filePath, line: UInt = #line, until condition: @escaping () -> Bool) {
        loop.run(pumping: { [unowned self] in [peer] }, within: .seconds(60), file: file, line: line, until: condition)
    }

    private static func append(bytes: Int) throws -> PeerMessage {
        try append(.set(value: [UInt8](repeating: 7, count: bytes), expiry: nil))
    }

    private static func append(_ change: LogEntry.Change) throws -> PeerMessage {
        let entry = LogEntry(
            version: Version(rawValue: 1), request: RequestID(origin: 1, number: 1),
            timestamp: Timestamp(milliseconds: 0), key: [1], change: change)
        let slot = try XCTUnwrap(Slot(0))
        return .append([
            Append(shard: ShardID(startingAt: slot), epoch: 1, previous: .zero, entry: entry, commit: .zero, stable: .zero)
        ])
    }

    func test_peerThatReadsNothing_isCutOffWhenItsQueueIsFull_andTheQueueGoesWithIt() throws {
        let message = try Self.append(bytes: 1 << 20)
        var most = 0
        var sent = 0
        run { [unowned self] in
            for _ in 0..<8 {
                links.send(message, to: Self.peerID)
                sent += 1 << 20
                most = max(most, links.unsentBytes(to: Self.peerID) ?? 0)
            }
            return !owner.closed.isEmpty
        }
        XCTAssertEqual(owner.closed, [Self.peerID])
        XCTAssertNil(links.unsentBytes(to: Self.peerID))
        // It was driven to the bound, and no further than by what the sockets hold and one message.
        XCTAssertGreaterThan(most, Limits.peerOutputBytesMax * 9 / 10)
        XCTAssertLessThanOrEqual(most, Limits.peerOutputBytesMax + 2 << 20)
        XCTAssertLessThan(sent, Limits.peerOutputBytesMax + 64 << 20)
        // What is said to it now goes nowhere.
        links.send(message, to: Self.peerID)
        XCTAssertNil(links.unsentBytes(to: Self.peerID))
    }

    func test_burstAboveTheBound_isNoReasonToCutOff_andExtendsDeadlines() throws {
        let message = try Self.append(bytes: 20 << 20)
        for _ in 0..<14 { links.send(message, to: Self.peerID) }
        XCTAssertGreaterThan(links.unsentBytes(to: Self.peerID) ?? 0, Limits.peerOutputBytesMax)
        links.flush()
        links.send(.keepAlive, to: Self.peerID)
        XCTAssertTrue(links.link(to: Self.peerID)?.stream.isOpen == true)
        XCTAssertGreaterThan(owner.sending, Limits.peerOutputBytesMax)
    }

    func test_partOfAFrame_isReportedWithTheSizeOfTheWhole() throws {
        var frame = ByteWriter()
        frame.writeFramed(try Self.append(bytes: 100_000))
        peer.send(Array(frame.bytes[..<1_000]))
        run { [unowned self] in !owner.partialFrames.isEmpty }
        XCTAssertEqual([owner.partialFrames.first, owner.messages], [frame.count - 4, 0])
        peer.send(Array(frame.bytes[1_000...]))
        run { [unowned self] in owner.messages == 1 }
    }

    func test_largeFrames_amongSmallOnes_arriveInOrder() throws {
        let sent = try [1, LargeFrame.bytesMin, 2, 3, LargeFrame.bytesMin + 1, LargeFrame.bytesMin + 2, 4].map(Self.append)
        var frames = ByteWriter()
        for message in sent { frames.writeFramed(message) }
        peer.send(frames.bytes)
        run { [unowned self] in owner.messages == sent.count }
        XCTAssertTrue(owner.received == sent)
    }

    func test_copiedAndSharedMessages_leaveInOrder_whileEarlierTurnsStillWait() throws {
        let (small, large, huge) = (try Self.append(bytes: 1), try Self.append(bytes: 100_000), try Self.append(bytes: 5 << 20))
        let packed = try Self.append(
            .several((0..<100).map { .init(key: [$0], change: .set(value: [UInt8](repeating: $0, count: 1_000), expiry: nil)) }))
        let turns = [
            [small], [packed], [small, large, small, packed], [huge, small], [small], [packed, huge], [large, small],
        ]
        for turn in turns {
            for message in turn { links.send(message, to: Self.peerID) }
            links.flush()
        }
        peer.reads = true
        run { [unowned self] in links.unsentBytes(to: Self.peerID) == 0 }
        links.close()
        run { [unowned self] in peer.isAtEnd }

        var stream = ByteReader(peer.received)
        let welcome = try stream.readBytes(max: Hello.bytesMax)
        XCTAssertFalse(welcome.isEmpty)
        var messages: [PeerMessage] = []
        while !stream.isAtEnd {
            var frame = ByteReader(try stream.readBytes(max: Limits.frameBytesMax))
            while !frame.isAtEnd { messages.append(try frame.read()) }
        }
        XCTAssertTrue(messages == [.sentAt(owner.now)] + turns.joined())
    }

    func test_largeFrame_thatEndsInNonsense_closesTheLink_afterItsSoundMessages() throws {
        var frames = ByteWriter()
        let length = frames.beginLength()
        frames.write(try Self.append(bytes: LargeFrame.bytesMin))
        frames.write(UInt8(0))
        frames.endLength(length)
        frames.writeFramed(PeerMessage.keepAlive)
        peer.send(frames.bytes)
        run { [unowned self] in !owner.closed.isEmpty }
        XCTAssertEqual(owner.messages, 1)
    }

    func test_peerThatReads_isNotCutOff() throws {
        peer.reads = true
        let message = try Self.append(bytes: 1 << 20)
        var sent = 0
        run { [unowned self] in
            if (links.unsentBytes(to: Self.peerID) ?? 0) < 4 << 20 {
                links.send(message, to: Self.peerID)
                sent += 1
            }
            return sent == 300
        }
        XCTAssertEqual(owner.closed, [])
    }

    func test_seed_thatHasConnectedByItself_isNotDialled() throws {
        let seeds = try (0..<2).map { _ in try Listener(loop, on: try XCTUnwrap(SocketAddress(ip: "127.0.0.1", port: 0))) }
        defer { for seed in seeds { seed.close() } }
        var dialled: [Int] = []
        for (index, seed) in seeds.enumerated() {
            seed.onConnection = { stream in
                dialled.append(index)
                stream.close()
            }
        }
        let addresses = try seeds.map { try XCTUnwrap(NodeAddress("127.0.0.1:\($0.address.port)")) }
        links.addSeeds(addresses)
        let record = RingRecord(
            member: TestLinksOwner.record("seed").member, address: addresses[0], zone: "", weight: 1, incarnation: 1,
            status: .active)
        let client = try connect(as: record, ring: RingID(rawValue: 1))
        defer { client.close() }
        run { [unowned self] in links.isOpen(to: record.node) }
        links.onTick(TickSchedule(now: owner.now))
        run { dialled.contains(1) }
        XCTAssertEqual(dialled, [1])
    }

    func test_silentPeer_isCutOffAfterTheSilence() throws {
        links.send(try Self.append(bytes: 1 << 20), to: Self.peerID)
        owner.now = .zero + .milliseconds(6_000)
        links.onTick(TickSchedule(now: owner.now))
        XCTAssertEqual(owner.closed, [])
        owner.now = .zero + .milliseconds(6_001)
        links.onTick(TickSchedule(now: owner.now))
        run { [unowned self] in !owner.closed.isEmpty }
        XCTAssertEqual(owner.closed, [Self.peerID])
        XCTAssertNil(links.unsentBytes(to: Self.peerID))
    }
}
