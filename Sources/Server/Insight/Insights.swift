import TorcBase
import TorcConnections
import TorcProtocol
import TorcRedisServer
import TorcRequests
import TorcWire

/// Answers the dashboard's questions about load and data, for this node's HTTP clients and for its peers.
///
/// Invariant: keys are sampled and scanned only for a while after a question. Otherwise only the timeline works, once in each tick.
final class Insights {
    private static let samplingLease: Duration = .seconds(30)

    let recorder: TimelineRecorder
    private unowned let node: TorcNode
    private let scan: SizeScan
    private let slowCommands: InsightSurvey<SlowCommands>
    private let hotKeys: InsightSurvey<HotKeys>
    private let largestKeys: InsightSurvey<LargestKeys>
    private var samplesUntil: Instant = .zero

    init(_ node: TorcNode) {
        self.node = node
        recorder = TimelineRecorder(node)
        scan = SizeScan(node)
        slowCommands = InsightSurvey(node)
        hotKeys = InsightSurvey(node)
        largestKeys = InsightSurvey(node)
    }

    func serve(_ request: InsightRequest, for visibility: KeyVisibility, _ take: @escaping ([UInt8]) -> Void) {
        switch request {
        case .day, .hour: take(recorder.report(ofDay: request == .day))
        case .slowCommands: slowCommands.request(for: visibility, take)
        case .hotKeys: hotKeys.request(for: visibility, take)
        case .largestKeys: largestKeys.request(for: visibility, take)
        }
    }

    /// This node's rows, or nil if the question is about something else.
    func answer(_ question: CommandQuestion) -> [ReplyRow]? {
        switch InsightQuestion(question) {
        case nil: return nil
        case .sample:
            recorder.onSample(question)
            return []
        case .timeline: return recorder.rows
        case .slowCommands: return SlowCommands.rows(of: node.redis.slowCommands(latest: SlowCommands.countMax))
        case .hotKeys: return HotKeys.rows(of: renewSampler(), now: node.now)
        case .largestKeys: return scan.ask(now: node.now).rows
        }
    }

    func onTick(now: Instant) {
        recorder.onTick(now: now)
        if now >= samplesUntil { node.clients.keySampler = nil }
        node.clients.keySampler?.onTick(now: now)
        scan.onTick(now: now)
        slowCommands.onTick(now: now)
        hotKeys.onTick(now: now)
        largestKeys.onTick(now: now)
    }

    private func renewSampler() -> KeySampler {
        let sampler: KeySampler = node.clients.keySampler ?? KeySampler(now: node.now, seed: .random(in: 0 ... .max))
        node.clients.keySampler = sampler
        samplesUntil = node.now + Self.samplingLease
        return sampler
    }
}
