import Glibc
import TorcAdmin
import TorcBase
import TorcProtocol
import TorcRequests
import TorcStorage
import TorcWire

/// The administrative questions behind `torc doctor` and `torc support`. `INSPECT` gives the checkups of all nodes, and `INSPECT id` the
/// state and log of one. The answer is a JSON list with an object for each node that has answered.
///
/// Invariant: an answer holds no key, value, password or secret.
extension TorcNode {
    func inspect(_ id: String?, token: UInt64) {
        let words: [Substring] = AdminOperation.inspect(id: id).command.split(separator: " ")
        let question: CommandQuestion = CommandQuestion(RESPCommand(words.map { Array($0.utf8) }))
        redis.peers.ask(question) { [unowned self] rows in
            let objects: [[UInt8]] = ((inspectionRows(for: question) ?? []) + rows).map(\.bytes)
            clients.completeStatus(token, text: [UInt8(ascii: "[")] + objects.joined(separator: ",".utf8) + [UInt8(ascii: "]")])
        }
    }

    /// Nil if the question is about something else.
    func inspectionRows(for question: CommandQuestion) -> [ReplyRow]? {
        let command: RESPCommand = question.command
        guard command.count > 0, command.slice(0).means("inspect") else { return nil }
        guard options.role != .gateway, command.count == 1 || command.slice(1).text == ownID.text else { return [] }
        return [ReplyRow(bytes: (command.count == 1 ? checkup : state).bytes)]
    }

    private var checkup: JSONValue {
        .object([
            ("node", .string(ownID.text)), ("findings", .array(Checkup(node: self).findings.map(\.json))),
            ("memory_bytes", .integer((store as? any MeasuredStore)?.memoryBytesMax ?? 0)),
            ("machine_memory_bytes", .integer(sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE)))),
        ])
    }

    private var state: JSONValue {
        let metrics: [Substring] = String(decoding: http.metricsText, as: UTF8.self).split(separator: "\n").filter {
            $0.first != "#"
        }
        return .object([
            ("configuration", .string(options.listing)), ("metrics", .string(metrics.joined(separator: "\n"))),
            ("log", .string((log.recent?.lines ?? []).joined(separator: "\n"))),
        ])
    }

    var recentlyShedRequests: UInt64 { activityCounters.requestsShed &- activity.earlier.requestsShed }

    var activityCounters: RecentActivity.Counters {
        let syncs: DurationHistogram = (store as? DiskStore)?.syncTimes ?? DurationHistogram()
        return RecentActivity.Counters(
            syncs: syncs.count, syncNanoseconds: syncs.sum, packetsSent: ringNode.membership?.counters.packetsSent ?? 0,
            packetsReceived: ringNode.membership?.counters.packetsReceived ?? 0,
            requestsShed: UInt64(ringNode.service.admission.parkedRefusals),
            lockWaits: ringNode.service.reservations.contention.waits)
    }
}
