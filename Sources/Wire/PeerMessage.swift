import TorcAdmin
import TorcBase
import TorcModel
import TorcRequests

/// What nodes say to each other over their stream connection, after the handshake. Several of them make a
/// frame; their order within a connection is kept.
///
/// Large payloads are `indirect`, so that the frequent messages are small and cheap to hand on.
package enum PeerMessage: Equatable, Sendable {
    /// Nothing but a sign of life.
    case keepAlive
    /// The sender's monotonic time, which holds for the messages that follow on a direct link.
    case sentAt(Instant)
    indirect case health(HealthProbe)

    // What the ring knows
    /// Who knows later ones answers with them.
    indirect case settings(RingSettings)
    indirect case users(UsersMessage)
    indirect case records(RecordExchange)
    /// For each group of 256 slots a digest of the epochs known: who sees a difference sends its
    /// configurations of that group.
    case configurationDigest(UInt64)
    /// Decided configurations. Who knows a later one answers with it.
    case configurations([ShardConfiguration])

    // The stream from a primary to members and learners
    case append([Append])
    case memberState(MemberState)
    /// The sender is about to stop: no lead is for it, though the targets may say so.
    case stopping
    /// Whether the sender is still loading its data, so that another member should lead.
    case loading(Bool)
    /// What the sender has no room for; nil: it has room again.
    case shortage(Shortage?)
    /// To a member that is out of space: the sender's shards that go on without it.
    case excuses([ShardSize])
    indirect case cache(CacheMessage)
    /// The sender has these slots durably up to there.
    case acknowledge([ShardPosition])
    /// Up to there everything is committed, and every member has it: no log need keep it any longer.
    case settled([ShardPosition])
    /// Asks whether what the receiver declared complete and unsealed on this connection still is.
    case confirmRequest(round: UInt64)
    /// It is, except for what the receiver was told is sealed.
    case confirmation(round: UInt64)
    /// A `confirmRequest` whose confirmation also grants a read lease.
    case leaseRequest(round: UInt64)

    // What a reader has
    /// Which slots does it follow the receiver in? The answer repeats the sender's time of asking.
    case freshnessQuestion(askedAt: UInt64)
    /// Of these the receiver has been sent, on this connection, all that was committed when it asked.
    indirect case freshness(Freshness)

    // Change of hands: single-decree Paxos on the successor of a configuration
    case poll(suspect: Member)
    case pollAnswer(suspect: Member, heard: Bool)
    /// Requests wait for a primary of these slots, of which the receiver is the first backup.
    case awaited([ShardID])
    indirect case prepare(Prepare)
    indirect case promise(Promise)
    indirect case accept(Accept)
    indirect case accepted(Accepted)
    indirect case rejected(Rejection)

    // Sync: the receiver pulls
    /// The primary wants the receiver to get itself a copy.
    indirect case learn(ShardConfiguration)
    indirect case fetch(Fetch)
    indirect case supply(Supply)
    /// A node that holds a slot of which it is no member asks whether it may drop its copy.
    indirect case dropQuery(DropQuery)
    case dropGranted(SlotEpoch)
    case dropDelayed(DropDelay)

    // Whether copies are equal
    /// The primary's digest, right behind the commit position that it is of.
    case vouch(Vouch)
    /// The member's own at that position.
    case verdict(Vouch)
    /// What the receiver supplied does not add up to the digest that it keeps: it should count anew.
    case doubt(ShardID)
    /// A majority has another digest than the receiver.
    case mend(SlotEpoch)

    // Requests of clients on their way to the primary
    indirect case request(ForwardedRequest)
    indirect case response(ForwardedResponse)
    /// Some of them together.
    case requests(RequestRun)
    case responses(ResponseRun)
    indirect case provisional(ProvisionalResponses)
    /// The numbers of writes whose clients have given up. Those that the leader has not taken up yet must not run.
    case withdraw([UInt64])
    /// From a leader that has received writes late. The answer follows all withdrawals that are due.
    case withdrawalQuery
    case withdrawalsSent
    indirect case resentWrites(ResentWrites)

    /// A link or a tunnel through a third node.
    indirect case relay(RelayMessage)

    // Whose disk is what it says
    indirect case disk(DiskMessage)

    // Who has left
    /// The receiver has been told just before that the sender is out of the ring.
    case farewell
    /// It knows.
    case farewellHeard

    // What STATUS shows
    case statusRequest(number: UInt64)
    indirect case statusReport(number: UInt64, NodeStatus)

    // What somebody wants to know of that node
    indirect case question(number: UInt64, PeerQuestion)
    indirect case answer(number: UInt64, PeerAnswer)

    /// Whether the receiver was found where it says.
    indirect case addressReport(AddressReport)
    indirect case secret(SecretMessage)
    /// To a joining node, before the records.
    indirect case foundingPlan(FoundingPlan)

    // What time it is
    /// Answered at once, under the same number.
    case clockQuestion(number: UInt64)
    case clock(ClockWord)

    // Slots that cannot go on by themselves
    case repairQuery(number: UInt64)
    indirect case repairReport(number: UInt64, RepairReport)
    /// An operator says how these go on.
    case repair([RepairOrder])

    /// Backups that are running, and the highest number of a cut that the sender knows.
    case cuts(latest: UInt64, [Cut])
    case feed(FeedMessage)

    /// Publish and subscribe.
    case channels(ChannelMessage)
    /// Blocking commands.
    indirect case waiter(WaiterMessage)
    indirect case gateway(GatewayMessage)
}

extension PeerMessage: WireFormat {
    /// The numbers are on the wire: do not change them.
    private enum Kind: UInt8 {
        case keepAlive = 1, sentAt = 7
        case records = 2, configurationDigest = 3, configurations = 4, settings = 5, users = 6
        case append = 10, memberState = 11, acknowledge = 12, confirmRequest = 13, confirmation = 14
        case stopping = 15, settled = 16, shortage = 17
        case freshnessQuestion = 18, freshness = 19
        case poll = 20, pollAnswer = 21, prepare = 22, promise = 23, accept = 24, accepted = 25, rejected = 26
        case awaited = 27
        case learn = 30, fetch = 31, supply = 32, dropQuery = 33, dropGranted = 34
        case vouch = 35, verdict = 36, doubt = 37, mend = 38, dropDelayed = 39
        case request = 40, response = 41, requests = 42, responses = 43, provisional = 44
        case withdraw = 48, withdrawalQuery = 57, withdrawalsSent = 58, resentWrites = 59
        case relay = 110
        case cache = 160, cuts = 161, loading = 162, health = 163, excuses = 164, feed = 165
        case farewell = 45, farewellHeard = 46, disk = 47
        case statusRequest = 50, statusReport = 53
        case addressReport = 55, secret = 56
        case repairQuery = 60, repairReport = 61, repair = 62
        case clockQuestion = 70, clock = 71
        case question = 80, answer = 81
        case channels = 90, waiter = 91
        case foundingPlan = 100
        case leaseRequest = 120
        case gateway = 130
    }

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .keepAlive: writer.write(Kind.keepAlive.rawValue)
        case .sentAt(let time): Self.write(.sentAt, time.microseconds, to: &writer)
        case .health(let body): Self.write(.health, body, to: &writer)
        case .settings(let body): Self.write(.settings, body, to: &writer)
        case .users(let body): Self.write(.users, body, to: &writer)
        case .records(let body): Self.write(.records, body, to: &writer)
        case .configurationDigest(let digest):
            writer.write(Kind.configurationDigest.rawValue)
            writer.write(digest)
        case .configurations(let list): Self.write(.configurations, list, to: &writer)
        case .append(let list): Self.write(.append, list, to: &writer)
        case .memberState(let body): Self.write(.memberState, body, to: &writer)
        case .stopping: writer.write(Kind.stopping.rawValue)
        case .excuses(let sizes):
            writer.write(Kind.excuses.rawValue)
            writer.write(sizes)
        case .loading(let isLoading):
            writer.write(Kind.loading.rawValue)
            writer.write(isLoading)
        case .shortage(let shortage):
            writer.write(Kind.shortage.rawValue)
            writer.write(shortage?.rawValue ?? 0)
        case .cache(let body): Self.write(.cache, body, to: &writer)
        case .feed(let body): Self.write(.feed, body, to: &writer)
        case .cuts(let latest, let list):
            Self.write(.cuts, latest, to: &writer)
            writer.write(list)
        case .acknowledge(let list): Self.write(.acknowledge, list, to: &writer)
        case .settled(let list): Self.write(.settled, list, to: &writer)
        case .confirmRequest(let round): Self.write(.confirmRequest, round, to: &writer)
        case .leaseRequest(let round): Self.write(.leaseRequest, round, to: &writer)
        case .confirmation(let round): Self.write(.confirmation, round, to: &writer)
        case .freshnessQuestion(let askedAt): Self.write(.freshnessQuestion, askedAt, to: &writer)
        case .freshness(let body): Self.write(.freshness, body, to: &writer)
        case .poll(let suspect): Self.write(.poll, suspect, to: &writer)
        case .pollAnswer(let suspect, let heard):
            Self.write(.pollAnswer, suspect, to: &writer)
            writer.write(heard)
        case .awaited(let slots): Self.write(.awaited, slots, to: &writer)
        case .prepare(let body): Self.write(.prepare, body, to: &writer)
        case .promise(let body): Self.write(.promise, body, to: &writer)
        case .accept(let body): Self.write(.accept, body, to: &writer)
        case .accepted(let body): Self.write(.accepted, body, to: &writer)
        case .rejected(let body): Self.write(.rejected, body, to: &writer)
        case .learn(let body): Self.write(.learn, body, to: &writer)
        case .fetch(let body): Self.write(.fetch, body, to: &writer)
        case .supply(let body): Self.write(.supply, body, to: &writer)
        case .dropQuery(let body): Self.write(.dropQuery, body, to: &writer)
        case .dropGranted(let item): Self.write(.dropGranted, item, to: &writer)
        case .dropDelayed(let body): Self.write(.dropDelayed, body, to: &writer)
        case .vouch(let body): Self.write(.vouch, body, to: &writer)
        case .verdict(let body): Self.write(.verdict, body, to: &writer)
        case .doubt(let slot): Self.write(.doubt, slot, to: &writer)
        case .mend(let item): Self.write(.mend, item, to: &writer)
        case .request(let body): Self.write(.request, body, to: &writer)
        case .response(let body): Self.write(.response, body, to: &writer)
        case .requests(let run): Self.write(.requests, run, to: &writer)
        case .responses(let run): Self.write(.responses, run, to: &writer)
        case .provisional(let body): Self.write(.provisional, body, to: &writer)
        case .withdraw(let numbers): Self.write(.withdraw, numbers, to: &writer)
        case .withdrawalQuery: writer.write(Kind.withdrawalQuery.rawValue)
        case .withdrawalsSent: writer.write(Kind.withdrawalsSent.rawValue)
        case .resentWrites(let list): Self.write(.resentWrites, list, to: &writer)
        case .relay(let body): Self.write(.relay, body, to: &writer)
        case .farewell: writer.write(Kind.farewell.rawValue)
        case .farewellHeard: writer.write(Kind.farewellHeard.rawValue)
        case .disk(let body): Self.write(.disk, body, to: &writer)
        case .statusRequest(let number): Self.write(.statusRequest, number, to: &writer)
        case .statusReport(let number, let status):
            Self.write(.statusReport, number, to: &writer)
            writer.write(status)
        case .question(let number, let question):
            Self.write(.question, number, to: &writer)
            writer.write(question)
        case .answer(let number, let answer):
            Self.write(.answer, number, to: &writer)
            writer.write(answer)
        case .foundingPlan(let body): Self.write(.foundingPlan, body, to: &writer)
        case .secret(let body): Self.write(.secret, body, to: &writer)
        case .addressReport(let body): Self.write(.addressReport, body, to: &writer)
        case .clockQuestion(let number): Self.write(.clockQuestion, number, to: &writer)
        case .clock(let word): Self.write(.clock, word, to: &writer)
        case .repairQuery(let number): Self.write(.repairQuery, number, to: &writer)
        case .repairReport(let number, let report):
            Self.write(.repairReport, number, to: &writer)
            writer.write(report)
        case .repair(let orders): Self.write(.repair, orders, to: &writer)
        case .gateway(let body): Self.write(.gateway, body, to: &writer)
        case .waiter(let body): Self.write(.waiter, body, to: &writer)
        case .channels(let body): Self.write(.channels, body, to: &writer)
        }
    }

    private static func write(_ kind: Kind, _ body: some WireFormat, to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        body.write(to: &writer)
    }

    private static func write(_ kind: Kind, _ list: [some WireFormat], to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(list)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let kind = Kind(rawValue: try reader.readUInt8()) else { throw .invalid("message kind") }
        switch kind {
        case .keepAlive: self = .keepAlive
        case .sentAt: self = .sentAt(Instant(microseconds: try reader.readUInt64()))
        case .health: self = .health(try reader.read())
        case .settings: self = .settings(try reader.read())
        case .users: self = .users(try reader.read())
        case .records: self = .records(try reader.read())
        case .configurationDigest: self = .configurationDigest(try reader.readUInt64())
        case .configurations: self = .configurations(try reader.readArray(elementBytesMin: 31))
        case .append: self = .append(try reader.readArray(elementBytesMin: Append.wireBytesMin))
        case .memberState: self = .memberState(try reader.read())
        case .stopping: self = .stopping
        case .excuses: self = .excuses(try reader.readArray(elementBytesMin: ShardSize.wireBytes))
        case .loading: self = .loading(try reader.readBool())
        case .shortage:
            let number = try reader.readUInt8()
            let shortage = Shortage(rawValue: number)
            guard shortage != nil || number == 0 else { throw .invalid("shortage") }
            self = .shortage(shortage)
        case .cache: self = .cache(try reader.read())
        case .feed: self = .feed(try reader.read())
        case .cuts: self = try .cuts(latest: reader.readUInt64(), reader.readArray(elementBytesMin: Cut.wireBytes))
        case .acknowledge: self = .acknowledge(try reader.readArray(elementBytesMin: ShardPosition.wireBytes))
        case .settled: self = .settled(try reader.readArray(elementBytesMin: ShardPosition.wireBytes))
        case .confirmRequest: self = .confirmRequest(round: try reader.readUInt64())
        case .leaseRequest: self = .leaseRequest(round: try reader.readUInt64())
        case .confirmation: self = .confirmation(round: try reader.readUInt64())
        case .freshnessQuestion: self = .freshnessQuestion(askedAt: try reader.readUInt64())
        case .freshness: self = .freshness(try reader.read())
        case .poll: self = .poll(suspect: try reader.read())
        case .pollAnswer:
            let suspect: Member = try reader.read()
            self = .pollAnswer(suspect: suspect, heard: try reader.readBool())
        case .awaited: self = .awaited(try reader.readArray(elementBytesMin: 2))
        case .prepare: self = .prepare(try reader.read())
        case .promise: self = .promise(try reader.read())
        case .accept: self = .accept(try reader.read())
        case .accepted: self = .accepted(try reader.read())
        case .rejected: self = .rejected(try reader.read())
        case .learn: self = .learn(try reader.read())
        case .fetch: self = .fetch(try reader.read())
        case .supply: self = .supply(try reader.read())
        case .dropQuery: self = .dropQuery(try reader.read())
        case .dropGranted: self = .dropGranted(try reader.read())
        case .dropDelayed: self = .dropDelayed(try reader.read())
        case .vouch: self = .vouch(try reader.read())
        case .verdict: self = .verdict(try reader.read())
        case .doubt: self = .doubt(try reader.read())
        case .mend: self = .mend(try reader.read())
        case .request: self = .request(try reader.read())
        case .response: self = .response(try reader.read())
        case .requests: self = .requests(try reader.read())
        case .withdraw: self = .withdraw(try reader.readArray(elementBytesMin: 8))
        case .withdrawalQuery: self = .withdrawalQuery
        case .withdrawalsSent: self = .withdrawalsSent
        case .resentWrites: self = .resentWrites(try reader.read())
        case .responses: self = .responses(try reader.read())
        case .provisional: self = .provisional(try reader.read())
        case .relay: self = .relay(try reader.read())
        case .farewell: self = .farewell
        case .farewellHeard: self = .farewellHeard
        case .disk: self = .disk(try reader.read())
        case .statusRequest: self = .statusRequest(number: try reader.readUInt64())
        case .statusReport:
            let number = try reader.readUInt64()
            self = .statusReport(number: number, try reader.read())
        case .question:
            let number = try reader.readUInt64()
            self = .question(number: number, try reader.read())
        case .answer:
            let number = try reader.readUInt64()
            self = .answer(number: number, try reader.read())
        case .foundingPlan: self = .foundingPlan(try reader.read())
        case .secret: self = .secret(try reader.read())
        case .addressReport: self = .addressReport(try reader.read())
        case .clockQuestion: self = .clockQuestion(number: try reader.readUInt64())
        case .clock: self = .clock(try reader.read())
        case .repairQuery: self = .repairQuery(number: try reader.readUInt64())
        case .repairReport:
            let number = try reader.readUInt64()
            self = .repairReport(number: number, try reader.read())
        case .repair: self = .repair(try reader.readArray(elementBytesMin: RepairOrder.wireBytesMin))
        case .gateway: self = .gateway(try reader.read())
        case .waiter: self = .waiter(try reader.read())
        case .channels: self = .channels(try reader.read())
        }
    }
}
