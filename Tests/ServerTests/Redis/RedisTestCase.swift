import TorcCluster
import TorcModel
import TorcRequests
import TorcTestRandom
import TorcTestSupport
import XCTest

@testable import TorcConnections
@testable import TorcRedisServer
@testable import TorcServer

/// Redis clients of a node whose ring is a dictionary.
class RedisTestCase: ClientsTestCase {
    /// What there is, by slot; a value is its key.
    var table: [Slot: [[UInt8]: Version]] = [:]
    /// How many members have each write.
    var holders: UInt64 = 0
    private(set) var log: [TestSink.Submission] = []
    private let view = DictionaryView()
    private var sequence: UInt64 = 0

    func put(_ keys: some Sequence<String>) {
        for key in keys {
            sequence += 1
            table[Slot(key: Array(key.utf8)), default: [:]][Array(key.utf8)] = Version(epoch: 1, sequence: sequence)
        }
    }

    var keyCount: Int { table.values.reduce(0) { $0 + $1.count } }

    func outcome(_ submission: TestSink.Submission) -> Outcome {
        log.append(submission)
        let slot = submission.slot
        switch submission.operation {
        case .get: return entry(submission.key, slot).map { .found($0) } ?? .notFound
        case .query(.entries(let keys)): return .answer(.entries(keys.map { entry($0, slot) }))
        case .query(.entriesSince(let keys, _)): return .answer(.entriesAt(keys.map { entry($0, slot) }, version))
        case .query(.holders): return .answer(.count(holders))
        case .query(.place(let mark, _)):
            let key = table[slot]?.keys.first { KeyMark(of: $0) == mark }
            return .answer(.keys(key.map { [$0] } ?? [], after: nil, total: 0))
        case .query(.randomKey):
            return .answer(
                .keys(table.values.joined().randomElement(using: &testRandom).map { [$0.key] } ?? [], after: nil, total: 0))
        case .query(.keys(let after, let countMax)):
            let sorted = (table[slot] ?? [:]).keys.sorted { $0.lexicographicallyPrecedes($1) }
            let rest = sorted.filter { key in after.map { $0.lexicographicallyPrecedes(key) } ?? true }
            let page = Array(rest.prefix(Int(countMax)))
            return .answer(.keys(page, after: page.count < rest.count ? page.last : nil, total: UInt64(sorted.count)))
        case .query(.emptySlots):
            var filled = SlotSet()
            for (slot, keys) in table where !keys.isEmpty { filled.insert(slot) }
            return .answer(.slots(filled.complement.words))
        case .query(.names): return .answer(.keys([], after: nil, total: 0))
        case .query(.page), .query(.openCut), .query(.closeCut), .lock, .crossSlot, .mirror:
            return .unavailable("node \(clients.node) does not know this question")
        case .procedure(let procedure) where procedure.commands.first?[0] == Array("DBSIZE".utf8):
            var reply = ProcedureReply()
            Array(":\(keyCount)\r\n".utf8).withUnsafeBytes { reply.append(reply: $0) }
            return .answer(.reply(reply.bytes))
        case .procedure(let procedure):
            let slot = { (key: [UInt8]) in procedure.spansSlots ? Slot(key: key) : submission.slot }
            if procedure.isWrite { sequence += 1 }
            return view.run(procedure, in: submission.slot, as: version, at: Timestamp(milliseconds: 1)) { [unowned self] in
                entry($0, slot($0))
            } write: {
                table[slot($0), default: [:]][$0] = $1?.version
            }
        case .write(let write):
            change(submission.key, write, slot)
            return .written(version: version, timestamp: Timestamp(milliseconds: 1))
        case .batch(let items):
            for item in items { change(item.key, item.write, slot) }
            return .batch(version: version, timestamp: Timestamp(milliseconds: 1), items.map { _ in .written() })
        }
    }

    var version: Version { Version(epoch: 1, sequence: sequence) }

    func entry(_ key: [UInt8], _ slot: Slot) -> Entry? {
        table[slot]?[key].map { Entry(value: key, version: $0, timestamp: Timestamp(milliseconds: 1), expiry: nil) }
    }

    private func change(_ key: [UInt8], _ write: Write, _ slot: Slot) {
        sequence += 1
        switch write.action {
        case .set: table[slot, default: [:]][key] = version
        case .delete: table[slot]?[key] = nil
        default: break
        }
    }

    /// Answers what waits and what comes, at each turn some of it in any order.
    func answerInAnyOrder() {
        sink.onTurnEnd = { [unowned self] in
            while !sink.pending.isEmpty, Int.random(in: 0..<300, using: &testRandom) > 0 {
                let index = Int.random(in: 0..<sink.pending.count, using: &testRandom)
                sink.answer(at: index, with: outcome(sink.pending[index]))
            }
        }
    }

    /// Its reply, whose line ends are shown as blanks.
    func reply(to line: String, from client: TestClient) -> String {
        let before = client.received.count
        client.send(line + "\r\nPING end-of-it\r\n")
        let end = "$9\r\nend-of-it\r\n"
        run { client.text.hasSuffix(end) && client.received.count > before + end.utf8.count || client.isAtEnd }
        let text = String(decoding: client.received.dropFirst(before), as: UTF8.self)
        return String(text.replacingOccurrences(of: end, with: "").replacingOccurrences(of: "\r\n", with: " ").dropLast())
    }
}
