import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// The Sentinels of a source.
final class SourceSentinels {
    struct Answer {
        let master: NodeAddress
        var isFailingOver: Bool
        fileprivate let epoch: Int64
        fileprivate let sentinel: NodeAddress
    }

    private let masterName: String
    private let access: Access
    private let loop: Loop
    /// The one that gave the last answer comes first.
    private var addresses: [NodeAddress]

    init(_ addresses: [NodeAddress], masterName: String, _ access: Access, on loop: Loop) {
        (self.addresses, self.masterName, self.access, self.loop) = (addresses, masterName, access, loop)
    }

    /// Sentinels learn of a failover at different times, so the answer with the highest epoch counts.
    /// - Parameter expected: the first Sentinel that names this master ends the search. With nil all are asked.
    func findMaster(expecting expected: NodeAddress? = nil) throws(CLIError) -> Answer {
        var (answers, failures): ([Answer], [String]) = ([], [])
        for sentinel in addresses {
            do throws(CLIError) { answers.append(try ask(sentinel)) } catch { failures.append(error.message) }
            if let expected, answers.last?.master == expected { break }
        }
        guard var newest = answers.max(by: { $0.epoch < $1.epoch }) else {
            let advice: String =
                failures.contains { $0.split(separator: " ").contains("NOAUTH") }
                ? "; give their password with -sentinel-password-file" : ""
            throw .unreachable("no Sentinel names the master \(masterName) (\(failures.joined(separator: "; ")))\(advice)")
        }
        newest.isFailingOver = answers.contains(where: \.isFailingOver)
        addresses = [newest.sentinel] + addresses.filter { $0 != newest.sentinel }
        return newest
    }

    private func ask(_ sentinel: NodeAddress) throws(CLIError) -> Answer {
        let line: ServerLine = try ServerLine(to: sentinel, access, patience: .seconds(3), speaking: .resp, on: loop)
        let state: [RedisReply] = try line.ask(RedisRequest("SENTINEL MASTER", word(masterName))).items
        func field(_ name: String) -> RedisReply? {
            stride(from: 1, to: state.count, by: 2).first { state[$0 - 1].text == name }.map { state[$0] }
        }
        let reply: RedisReply = try line.ask(RedisRequest("SENTINEL GET-MASTER-ADDR-BY-NAME", word(masterName)))
        guard let host = reply.items.first?.text, let port = reply.items.last?.number.flatMap(UInt16.init(exactly:)) else {
            throw .unreachable("\(sentinel): \(reply.errorText ?? "it does not know that name")")
        }
        // Once it names the promoted replica the master is settled, although it may go on reconfiguring the others for long.
        let isSettled: Bool = field("failover-state").map { $0.text?.hasPrefix("reconf_") == true } ?? true
        return Answer(
            master: NodeAddress(host: host, port: port), isFailingOver: !isSettled, epoch: field("config-epoch")?.number ?? 0,
            sentinel: sentinel)
    }
}
