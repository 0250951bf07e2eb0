import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

/// The command SENTINEL.
extension SentinelView {
    private static let settings: Fields = [
        ("resolve-hostnames", "yes"), ("announce-hostnames", "yes"), ("announce-ip", ""), ("announce-port", "0"),
        ("sentinel-user", ""), ("sentinel-pass", ""), ("loglevel", "notice"),
    ]

    func answer(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) -> SentinelSession.Step {
        let given: String = command.slice(1).text.lowercased()
        guard let subcommand = SentinelSubcommand(name: given) else { throw .unknownSubcommand(command.slice(1), of: "SENTINEL") }
        guard subcommand.page.accepts(count: command.count) else { throw .arity("sentinel|\(given)") }
        let name: ArraySlice<UInt8> = command.count > 2 ? command.slice(2) : []
        switch subcommand {
        case .address where (try? configured(name)) == nil: writer.nullArray()
        case .address, .replicas, .slaves:
            _ = try configured(name)
            // Predis gives up at a null, and Ruby's redis at an error or an empty list. A close sends both to the next Sentinel.
            guard let master = master(named: name) else { return .closing }
            let address: NodeAddress = master.instance.address
            if subcommand == .address {
                writer.bulks([address.host, "\(address.port)"])
            } else {
                writeReplicas(of: master, to: &writer)
            }
        case .master: writer.map(fields(of: try requireMaster(named: name)))
        case .masters:
            writer.array(masters.count)
            for master in masters { writer.map(fields(of: master)) }
        case .sentinels:
            _ = try configured(name)
            writeOthers(to: &writer)
        case .ckquorum: writer.simple(try checkQuorum(of: requireMaster(named: name)))
        case .failover:
            _ = try requireMaster(named: name)
            return .failOver(try configured(name))
        case .isMasterDown: try writeIsMasterDown(command, to: &writer)
        case .infoCache:
            let asked: [Master] = masters.filter { master in
                (2..<command.count).contains { command.slice($0).text == master.name }
            }
            writer.array(2 * asked.count)
            for master in asked { writeInfoCache(of: master, to: &writer) }
        case .myid: writer.bulk(id)
        case .pendingScripts: writer.array(0)
        case .flushconfig: writer.ok()
        case .reset: writer.integer(names.count { Glob.matches(Array(name), Array($0.name.utf8)) })
        case .set: try confirm(command, from: 3, among: fields(of: requireMaster(named: name)), &writer)
        case .config: try configure(command, &writer)
        case .debug:
            let timers: Fields = [("DEFAULT-DOWN-AFTER", "\(downAfterMilliseconds)")]
            if command.count == 2 { writer.map(timers) } else { try confirm(command, from: 2, among: timers, &writer) }
        case .monitor where (try? configured(name)) != nil: throw RedisFault("ERR Duplicate master name.")
        case .monitor, .remove, .simulateFailure:
            if subcommand == .remove { _ = try configured(name) }
            throw RedisFault("ERR \(subcommand.page.summary)")
        case .help:
            let lines: [String] = SentinelSubcommand.allCases.map(\.page).flatMap {
                ["\($0.name.uppercased()) \($0.words)", "    \($0.summary)"]
            }
            writer.simples(["SENTINEL <subcommand> [<arg> ...]. Subcommands are:"] + lines)
        }
        return .answered
    }

    private func writeIsMasterDown(_ command: RESPCommand, to writer: inout RESPWriter) throws(RedisFault) {
        let (host, port): (String, Int64) = (command.slice(2).text, try command.integer(3))
        _ = try command.integer(4)
        let isDown: Bool = masters.map(\.leader).contains { $0.isDown && $0.address.host == host && $0.address.port == port }
        writer.array(3)
        writer.integer(isDown ? 1 : 0)
        writer.bulk("*")
        writer.integer(0)
    }

    private func configure(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        if command.slice(2).means("set") { return try confirm(command, from: 3, among: Self.settings, &writer) }
        guard command.slice(2).means("get") else { throw .unknownForm(command.slice(1), of: "SENTINEL") }
        let patterns: [[UInt8]] = (3..<command.count).map { Array(command.slice($0).text.lowercased().utf8) }
        writer.map(Self.settings.filter { setting in patterns.contains { Glob.matches($0, Array(setting.name.utf8)) } })
    }

    /// Accepts names and values that change nothing. An OK to any other would claim a change that did not happen.
    private func confirm(_ command: RESPCommand, from first: Int, among settings: Fields, _ writer: inout RESPWriter)
        throws(RedisFault)
    {
        guard (command.count - first) % 2 == 0 else { throw .syntax }
        for index in stride(from: first, to: command.count, by: 2) {
            let name: String = command.slice(index).text.lowercased()
            guard settings.first(where: { $0.name.lowercased() == name })?.value == command.slice(index + 1).text else {
                throw RedisFault(
                    "ERR cannot change '", command.slice(index), "': a node's settings are its flags, such as -failover-after")
            }
        }
        writer.ok()
    }
}
