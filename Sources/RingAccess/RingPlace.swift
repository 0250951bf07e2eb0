import TorcAdmin
import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol
import TorcSnapshot
import TorcUV

/// Which ring it is, and where it is reached.
package struct RingPlace {
    package let id: String
    /// Those that the user named, then the others.
    package private(set) var servers: [NodeAddress]
    package let timeout: Duration
    /// The ACL user that `torc` logs in as.
    package let user: String
    /// True if it follows another ring.
    let isStandby: Bool
    private let login: RingLogin
    /// The address of the node that leads all shards, if one does.
    private let leader: NodeAddress?

    package init(client: TorcClient, passwordFile: String?, servers: [NodeAddress], timeout: Duration) throws(CLIError) {
        let status: TorcStatus
        do throws(TorcError) {
            login = try RingLogin(client.options, passwordFile: passwordFile)
            status = try client.awaitAnswer(to: JSONRequest(kind: .status)).status()
        } catch {
            throw CLIError(error)
        }
        id = status.ring.first { $0.name == "id" }?.value ?? ""
        isStandby = status.isOfStandby
        let others = status.nodes.filter { $0.liveness == "alive" }.compactMap { NodeAddress($0.addr) }
        self.servers = servers + others.filter { !servers.contains($0) }
        let leaderID: String? = status.ring.first { $0.name == "leader" }?.value
        leader = status.nodes.first { $0.id == leaderID }.flatMap { NodeAddress($0.addr) }
        self.timeout = timeout
        user = client.options.user ?? "default"
    }

    /// A standby applies a transaction in several writes, so its own feed has no consistent points.
    package func checkCanBeFollowed() throws(CLIError) {
        if isStandby {
            throw .refused("\(servers[0]) is in a standby, which cannot be followed: name the ring that takes the writes")
        }
    }

    /// For bulk writes, which then need no forwarding. Behind a tunnel the leader's address may lead nowhere, or to another ring.
    package func startingAtLeader() -> RingPlace {
        guard let leader, leader != servers[0], status(at: leader, patience: .seconds(1)) != nil else { return self }
        var place: RingPlace = self
        place.servers = [leader] + servers.filter { $0 != leader }
        return place
    }

    /// Nil if no node of this ring answers there.
    package func status(at node: NodeAddress, patience: Duration) -> TorcStatus? {
        guard let line = try? connect(to: node, patience: patience), (try? line.ask("GET", "/cluster")) != nil,
            let status = (try? line.readAnswer()).flatMap(TorcStatus.init(json:))
        else { return nil }
        return status.ring.contains { $0.name == "id" && $0.value == id } ? status : nil
    }

    /// Nil if no node answers.
    package func currentStatus() -> TorcStatus? { servers.lazy.compactMap { status(at: $0, patience: timeout) }.first }

    /// About the size of all keys and values now; 0 if no node says.
    package func dataBytes() -> UInt64 { currentStatus()?.databases.reduce(0) { $0 &+ $1.bytes } ?? 0 }

    /// Whether a client without a login may read any key.
    package func isReadableByAnyone() throws(CLIError) -> Bool {
        var failure: CLIError = .unreachable("the files for TLS cannot be read")
        for node in servers {
            guard let access = login.anonymous else { break }
            do throws(CLIError) {
                let line: ServerLine = try ServerLine(to: node, access, patience: timeout, speaking: .resp)
                let error: String = try line.ask(RedisRequest("GET", word(UInt64.random(in: 0 ... .max)))).errorText ?? ""
                return !error.hasPrefix("NOAUTH") && !error.hasPrefix("NOPERM")
            } catch { failure = error }
        }
        throw failure
    }

    package func connect() -> RingLine { RingLine(servers, login, patience: timeout) }

    package func connect(to node: NodeAddress, patience: Duration) throws(CLIError) -> ServerLine {
        try ServerLine(to: node, login.access, patience: patience)
    }

    /// Tells the ring the age of its backup or archive. It is tried once at each node.
    package func report(_ note: RingNote, asOf time: Timestamp, gaps: Int = 0, patience: Duration = .seconds(2)) {
        let query: String = "time_ms=\(time.milliseconds)&archive=\(note == .archive)&gaps=\(min(gaps, Int(UInt16.max)))"
        let target: String = "\(HTTPNodeRequest.backupsPath)?\(query)"
        for node in servers {
            guard let line = try? connect(to: node, patience: patience), (try? line.ask("POST", target, [])) != nil else {
                continue
            }
            do throws(CLIError) { _ = try line.readAnswer() } catch { if error.isPassing { continue } }
            return
        }
    }

    /// It waits longer, since one large key can take many seconds.
    package func connectAsRedis(on loop: Loop? = nil) -> RingLine {
        RingLine(servers, login, patience: max(timeout, .seconds(30)), speaking: .resp, on: loop)
    }
}

extension TorcStatus {
    package var isOfStandby: Bool { ring.contains { $0.name == "standby_of" } }
}
