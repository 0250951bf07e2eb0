import TorcBase
import TorcCluster
import TorcConnections
import TorcControl
import TorcModel
import TorcProtocol
import TorcReplication
import TorcRequests
import TorcServing
import TorcWire

/// Keeps this node's copy of the ring's `Timeline`. At the end of each step all nodes send each other a `NodeSample`, so the history of a
/// node outlives it. A node fills its gaps from the peers that it links to.
final class TimelineRecorder {
    /// How long a step stays open for the samples of the peers.
    private static let sampleWait: Duration = .milliseconds(500)
    /// Longer than the gap between keep-alives, and shorter than the wait before a failover.
    private static let silenceMin: Duration = .milliseconds(400)
    private static let pauseMin: Duration = .milliseconds(600)
    private static let sourcesMax: Int = 3

    private unowned let node: TorcNode
    private var timeline: Timeline = Timeline()
    private var failovers: FailoverWatch = FailoverWatch()
    /// The latest sample of each node, and the samples of the last closed step.
    private var samples: [NodeID: NodeSample] = [:]
    private var latest: [NodeSample] = []
    private var stepTime: Int?
    private var closesAt: Instant?
    private var lastTickAt: Instant = .zero
    private var linksCheckedAt: Instant = .zero
    private var knownLinks: Set<NodeID> = []
    /// True if this node may have missed a sample or a failover in the current step.
    private var mayHaveGap: Bool = false
    private var counters: RecentActivity.Counters = RecentActivity.Counters()

    init(_ node: TorcNode) { self.node = node }

    var rows: [ReplyRow] { timeline.rows }

    private var seconds: Int { Int(clamping: node.time.milliseconds / 1_000) }

    func report(ofDay: Bool) -> [UInt8] {
        let (series, now): (Timeline.Series, Int) = (ofDay ? timeline.day : timeline.hour, seconds)
        var text: JSONObject = JSONObject()
        text.add("time_s", now)
        text.add("step_s", series.step)
        text.addObjects("points", series.points) { $0.write(to: &$1) }
        text.addObjects("failovers", timeline.failovers.filter { $0.time >= now - series.span }) { failover, object in
            object.add("time_s", failover.time)
            object.add("node", failover.node.text)
            object.add("slots", failover.slots)
        }
        text.addObjects("nodes", latest) { $0.write(to: &$1) }
        return text.line
    }

    // MARK: Inputs

    func onTick(now: Instant) {
        guard node.ringNode.isInRing else { return }
        if now.since(exchange(&lastTickAt, with: now)) >= Self.pauseMin {
            failovers.reset()
            mayHaveGap = true
        }
        watchLeaders()
        if let closesAt, now >= closesAt { closeStep() }
        let time: Int = seconds / Timeline.step * Timeline.step
        if let previous = exchange(&stepTime, with: time), previous != time {
            sendSample(time: time)
            closesAt = now + Self.sampleWait
        }
        if now.since(linksCheckedAt) >= .seconds(1) {
            linksCheckedAt = now
            checkLinks()
        }
    }

    /// A failover after a crash can be over before the next tick.
    func onLinkClosed(with peer: NodeID) {
        guard node.ringNode.isInRing, let record = node.record(of: peer) else { return }
        observe(record.member, isSilent: true)
    }

    func onSample(_ question: CommandQuestion) {
        guard let sample = NodeSample(InsightQuestion.payload(of: question)), node.record(of: sample.node) != nil else { return }
        samples[sample.node] = sample
        // A late sample corrects its step.
        if sample.time == stepTime, closesAt == nil { closesAt = node.now + Self.sampleWait }
    }

    // MARK: Samples

    private func sendSample(time: Int) {
        guard node.options.role != .gateway else { return }
        let sample: NodeSample = measure(time: time)
        samples[sample.node] = sample
        // No inquiry has the number 0, so an answer is dropped.
        let message: PeerMessage = .question(number: 0, .command(InsightQuestion.sample.question(carrying: sample.rows)))
        for peer in node.ringNode.linkedPeers { node.ringNode.send(message, to: peer) }
    }

    private func measure(time: Int) -> NodeSample {
        let load: [StatusNotes.Figure] = node.clients.load.figures
        func figure(_ name: String) -> Int? { load.first { $0.name == name }.map { Int($0.value) } }
        var sample: NodeSample = NodeSample(
            node: node.ownID, time: time, requestsPerSecond: figure("requests_per_second") ?? 0,
            errorsPerSecond: figure("errors_per_second") ?? 0, p50: figure("p50_us"), p99: figure("p99_us"),
            slots: node.counts.led)
        let before: RecentActivity.Counters = exchange(&counters, with: node.activityCounters)
        if counters.syncs > before.syncs {
            sample.sync = Int(
                clamping: counters.syncNanoseconds.less(before.syncNanoseconds) / (counters.syncs - before.syncs) / 1_000)
        }
        for database in node.databaseFigures {
            sample.keys &+= Int(clamping: database.keys)
            sample.bytes &+= Int(clamping: database.bytes)
        }
        for (peer, time) in node.ringNode.roundTrips.sorted(by: { $0.value > $1.value }).prefix(NodeSample.peersMax) {
            sample.roundTrips[peer] = Int(clamping: time.wholeMicroseconds)
        }
        return sample
    }

    private func closeStep() {
        closesAt = nil
        guard let stepTime else { return }
        latest = samples.values.filter { $0.time == stepTime }.sorted { $0.node < $1.node }
        samples = samples.filter { $0.value.time >= stepTime }
        if !latest.isEmpty { timeline.add(TimelinePoint(time: stepTime, of: latest), now: seconds) }
        if exchange(&mayHaveGap, with: false) { fillGaps(from: knownLinks) }
    }

    /// A new link means that one of its ends was away.
    private func checkLinks() {
        let links: Set<NodeID> = Set(node.ringNode.linkedNodes)
        let new: Set<NodeID> = links.subtracting(exchange(&knownLinks, with: links))
        if !new.isEmpty { mayHaveGap = true }
        fillGaps(from: new)
    }

    /// Asks several of the peers, since some may have just started too.
    private func fillGaps(from peers: Set<NodeID>) {
        let sources: ArraySlice<NodeID> = peers.shuffled().prefix(Self.sourcesMax)
        guard !sources.isEmpty else { return }
        let question: PeerQuestion = .command(InsightQuestion.timeline.question())
        node.ringNode.surveys.ask(sources.map { ($0, question) }) { [unowned self] answers in
            for case .rows(let rows) in answers.values { timeline.merge(rows, now: seconds) }
        }
    }

    // MARK: Failovers

    private func watchLeaders() {
        for record in node.ringNode.ring.records where record.status != .gone && record.node != node.ownID {
            let isHeard: Bool =
                node.ringNode.isLinked(record.node) && node.ringNode.silence(of: record.node).map { $0 < Self.silenceMin } == true
            observe(record.member, isSilent: !isHeard)
        }
    }

    private func observe(_ member: Member, isSilent: Bool) {
        let replicator: Replicator = node.ringNode.replicator
        let (shards, now): (ShardSet, Int) = (replicator.configurations.led.shards(of: member), seconds)
        let failover: Timeline.Failover? = failovers.observe(
            member.node, isSilent: isSilent, shards: shards.count, slots: { replicator.configurations.slots(of: shards).count },
            time: now)
        if let failover { timeline.add(failover, now: now) }
    }
}
